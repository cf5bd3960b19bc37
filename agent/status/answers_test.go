package status

import "testing"

// What Proxmox VE 8.4 and 9.2 answer, as it was recorded or stands in their source.
func TestEachRefusalOfProxmoxVENamesItsCauseAndWhatHelps(t *testing.T) {
	for said, want := range map[string]string{
		"500 can't remove VM 20101 - protection mode enabled":                                                                        "VM 20101 is protected in Proxmox VE: to delete it, run qm set 20101 --protection 0",
		"There is a replication job '500-0' for guest '500' - Please remove that first.":                                             "VM 500 has a replication job in Proxmox VE: to delete the VM, run pvesr delete 500-0",
		"unable to remove VM 500 - used in HA resources and purge parameter not set.":                                                "Proxmox VE's HA manages VM 500: to delete it, run ha-manager remove vm:500",
		"VM 20201 is locked (backup)":                                                                                                "VM 20201 is locked by a backup: wait until it ends, or run qm unlock 20201 if none is running",
		"VM 20201 is locked (snapshot-delete)":                                                                                       "VM 20201 is locked in Proxmox VE (snapshot-delete): wait until that ends, or run qm unlock 20201 if nothing is running",
		"VM 20201 is stopped":                                                                                                        "VM 20201 is stopped: run qm start 20201",
		"VM is locked (migrate)":                                                                                                     "its VM is locked in Proxmox VE (migrate)",
		"403 Permission check failed (/sdn/zones/localnetwork/vmbr0, SDN.Use)":                                                       "the provider's token needs SDN.Use on /sdn/zones/localnetwork/vmbr0: run kubehenge proxmox prepare",
		"unable to create new vm: not authorized to access endpoint":                                                                 "the provider's token lacks a privilege in Proxmox VE: kubehenge proxmox check names it",
		"500 cluster not ready - no quorum?":                                                                                         "Proxmox VE has lost its quorum",
		"500 Proxmox VE node pve2 cannot be reached: No route to host":                                                               "Proxmox VE node pve2 cannot be reached",
		"qmstart: MAX 16 vcpus allowed per VM on this node":                                                                          "it has more CPUs than its Proxmox VE node, which has 16",
		"volume 'kubehenge-iso:iso/user-data-20302.iso' does not exist":                                                              "its boot ISO is missing on storage kubehenge-iso",
		"volume 'iso:iso/user-data-1.iso' does not exist: import failed: No space left on device":                                    "storage iso was full when its boot ISO was written",
		"unable to create image: No space left on device":                                                                            "a storage of Proxmox VE is full",
		`Get "https://pve1:8006/api2/json/nodes": dial tcp 10.0.0.1:8006: connect: connection refused`:                               "the connection to Proxmox VE broke (connection refused)",
		"found 2 VM templates with tags \"kubehenge;kubeadm-v1.36.3\"":                                                               "capmox found 2 VM templates with the tags kubehenge and kubeadm-v1.36.3, and needs exactly one",
		"500 command '/usr/bin/ssh -e none -o 'BatchMode=yes' -o 'HostKeyAlias=pve2' root@10.0.0.2 /bin/true' failed: exit code 255": "Proxmox VE answers 500 (ssh to Proxmox VE node pve2 failed: exit code 255)",
		"qmclone: copy failed: command '/usr/bin/qemu-img convert -p a b' failed: exit code 1: qemu-img: Could not open 'a'":         "the Proxmox VE provider says: qmclone: copy failed: qemu-img failed: exit code 1: qemu-img: Could not open 'a'",
		"": "the Proxmox VE provider does not say why",
	} {
		if got := ExplainProvider(said); got != want {
			t.Errorf("%q\n is told as %q\n      want %q", said, got, want)
		}
	}
}
