package build

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// pin is a line of go.mod that requires or replaces a module. Replacements come last.
var pin = regexp.MustCompile(`(?m)^\t(\S+) (?:=> \S+ )?(v\S+)`)

func readFromCheckout(t *testing.T, path ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("..", "..", filepath.Join(path...)))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// One library in a second version makes the compiler build everything above it again: minutes of the first start.
func TestProgramsShareTheVersionsOfTheirLibraries(t *testing.T) {
	type use struct{ module, version string }
	first := map[string]use{}
	for _, b := range binaries {
		if b.Module == ipamModule { // it does not compile with the current controller-runtime
			continue
		}
		versions := map[string]string{}
		for _, line := range pin.FindAllStringSubmatch(readFromCheckout(t, b.Module, "go.mod"), -1) {
			versions[line[1]] = line[2]
		}
		for library, version := range versions {
			if other, used := first[library]; !used {
				first[library] = use{b.Module, version}
			} else if other.version != version {
				t.Errorf("%s is %s in %s/go.mod and %s in %s/go.mod: use the newer one in both", library, version, b.Module, other.version, other.module)
			}
		}
	}
	if _, found := first["k8s.io/client-go"]; !found {
		t.Error("no go.mod names client-go")
	}
}

func TestTheMakefileBuildsWithTheSameFlags(t *testing.T) {
	if want := "\nflags := " + strings.Join(sharedFlags, " ") + "\n"; !strings.Contains(readFromCheckout(t, "Makefile"), want) {
		t.Errorf("the Makefile has no line %q", want)
	}
}
