# Each target is one line of what a person would type. "make demo" needs Go, git and time on the first run.

GO ?= go

# Without cgo, but for the race detector, which needs it: with it Go's package plugin comes in by the kustomize library, for which the
# linker keeps every method of every type. That is a fifth of the program, and a C linker is slow.
export CGO_ENABLED = 0

# The lab builds its programs with the same flags (lab/build/table.go), so that each package is compiled once.
flags := -trimpath -gcflags=all=-dwarf=false

# The page is built when one of its sources is newer than it.
web := appliance/web
web-sources := $(shell find $(web) -path $(web)/node_modules -prune -o -path $(web)/dist -prune -o -path $(web)/e2e -prune -o -type f -print)

.PHONY: build web libraries demo test test-full test-fast test-tools node bench generate lint

build: web ## The program, as bin/kubehenge
	GOGC=400 $(GO) build $(flags) -ldflags "-s -w" -o bin/kubehenge .

web: $(web)/dist/index.html ## The page that the program carries; needs Node and npm

$(web)/dist/index.html: $(web-sources) appliance/openapi.json $(web)/node_modules/.package-lock.json
	cd $(web) && npm run --silent build

$(web)/node_modules/.package-lock.json: $(web)/package-lock.json | node
	cd $(web) && npm ci --silent --no-audit --no-fund
	@touch $@

demo: ## Everything on this machine, with a cluster that comes up
	@test -x bin/kubehenge || echo "The first run compiles Kubehenge, Kubernetes and Cluster API: about 11 minutes on two cores."
	@$(MAKE) --no-print-directory -j2 web libraries
	@$(MAKE) --no-print-directory build
	bin/kubehenge lab demo

libraries: ## Most of what the program is made of, which need not wait for the page
	GOGC=400 $(GO) build $(flags) ./agent/... ./bootstrap/... ./proxmox/...

# The end-to-end tests are the tests of this package. They come last and alone, since they keep both cores busy.
end-to-end := ./lab
# Those that take many minutes more, and memory for real API servers in the simulated machines.
long := TestCorner|TestRealGuests|TestVolumes|TestHooks|TestProxmox8|TestOwnProxmox
others = $$($(GO) list ./... | grep -v 'kubehenge.dev/lab$$')

labs := -skip '^($(long))$$'

test: test-tools lint build ## Everything, end-to-end tests on a lab included
	cd $(web) && npm test --silent
	CGO_ENABLED=1 $(GO) test $(flags) -race -timeout 30m $(others)
	cd lab/guests && $(GO) test $(flags) ./...
	bin/kubehenge lab build
	CGO_ENABLED=1 $(GO) test $(flags) -race -timeout 80m -v $(labs) $(end-to-end)

test-tools: node ## What the tests of the page need: a browser is looked for, Playwright fetched
	@command -v chromium >/dev/null || { echo "The tests of the page need a browser: install chromium (Debian: apt-get install chromium)."; exit 1; }
	cd $(web)/e2e && npm ci --silent --no-audit --no-fund

node: ## Says what to install where Node is missing or too old for the page
	@command -v npm >/dev/null && node -e 'const [a, b] = process.versions.node.split("."); process.exit(a > 20 || (a == 20 && b >= 19) ? 0 : 1)' || \
		{ echo "The page is built with Node.js 20.19 or newer, and npm: install them (https://nodejs.org, or Debian 13: apt-get install nodejs npm)."; exit 1; }

# A lab waits more than it works, so that three of them share two cores.
test-full: labs := -parallel 3
test-full: test ## And the long end-to-end tests

test-fast: ## Without a lab, for daily work
	$(GO) test $(flags) $(others)

bench: build ## Measured figures beside their targets
	bin/kubehenge lab bench

generate: ## CRDs and deep copies from api/v1alpha1, and those of the lab's stand-in for capmox
	$(GO) tool -modfile=api/controller-gen.mod controller-gen object crd paths=./api/v1alpha1 output:crd:dir=api/crds
	$(GO) generate ./lab/capmox/...

# The usual linters look at what is newer than the first release (.golangci.yml says how), which takes the history.
release := cc4b0fb
golangci-lint := $(or $(shell command -v golangci-lint),$(GO) run github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.12.2)
new-page-sources = $(shell git diff --diff-filter=A --name-only $(release) -- '$(web)/*.ts' '$(web)/*.tsx')

lint: $(web)/node_modules/.package-lock.json ## Formatting and linters; go test runs vet
	@test -z "$$(gofmt -l $$(git ls-files '*.go'))" || { gofmt -l $$(git ls-files '*.go'); exit 1; }
	@git cat-file -e $(release) || { echo "Linting needs the history since $(release): git fetch --unshallow"; exit 1; }
	GOFLAGS="$(GOFLAGS) $(flags)" $(golangci-lint) run
	$(web)/node_modules/.bin/oxlint --deny-warnings $(new-page-sources)
