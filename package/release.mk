# The targets of a release. The Makefile includes this file, and sets VERSION and REGISTRY.

##@ Release

# PLATFORMS of the plugin.
PLATFORMS ?= linux_amd64 linux_arm64 darwin_amd64 darwin_arm64 windows_amd64 windows_arm64
# Tools of a release.
CYCLONEDX := github.com/CycloneDX/cyclonedx-gomod/cmd/cyclonedx-gomod@v1.10.0
COSIGN := github.com/sigstore/cosign/v2/cmd/cosign@v2.6.6
GOVULNCHECK := golang.org/x/vuln/cmd/govulncheck@v1.11.0
GH := gh

# Prints the addresses of the packages and, last, of the chart. The address of the chart depends on the registry.
PUBLISHED = go run ./package/build -version $(VERSION) -registry $(REGISTRY) -list

.PHONY: package
package: $(BIN)/crossplane ## Build the Crossplane packages and the Helm chart of VERSION for REGISTRY into dist/.
	go run ./package/build -crossplane $(BIN)/crossplane -output dist -version $(VERSION) -registry $(REGISTRY)
	@sha256sum dist/*.xpkg 2>/dev/null || shasum -a 256 dist/*.xpkg

.PHONY: push
push: $(BIN)/crossplane ## Push the packages and the chart in dist/ to REGISTRY. Run make package first.
	go run ./package/build -crossplane $(BIN)/crossplane -output dist -version $(VERSION) -registry $(REGISTRY) -push
	@$(PUBLISHED) | sed 's/^/pushed /'

# The documentation is for the version that the Makefile sets.
.PHONY: release
release: $(BIN)/cyclonedx-gomod ## Build the packages, the plugin for all PLATFORMS, the SBOM and the notes into dist/. This pushes nothing.
	@grep -qx 'VERSION ?= $(VERSION)' Makefile || { echo 'cannot release $(VERSION): set VERSION in the Makefile, and run go test ./docs'; exit 1; }
	$(MAKE) package
	GOFLAGS="$(RELEASE_GOFLAGS)" PLATFORMS='$(PLATFORMS)' package/plugin.sh $(VERSION)
	GOFLAGS= $(BIN)/cyclonedx-gomod mod -json -licenses -noserial -notimestamp -output dist/sbom.json .
	GOFLAGS= $(BIN)/cyclonedx-gomod mod -json -licenses -noserial -notimestamp -output dist/sbom-restic.json package/restic
	chart=$$($(PUBLISHED) | tail -1); package/notes.sh $(VERSION) $(REGISTRY) "$${chart%:*}" > dist/notes.md

.PHONY: rehearse
rehearse: $(BIN)/crossplane $(BIN)/cosign $(BIN)/govulncheck ## Check the files in dist/, and run each tool of a release with a local registry and key.
	$(BIN)/govulncheck -h >/dev/null 2>&1
	DIST=$(CURDIR)/dist COSIGN_PROGRAM=$(BIN)/cosign go test -vet=off -tags release -count=1 -v -run TestReleaseIsComplete ./package/build

.PHONY: vulnerabilities
vulnerabilities: $(BIN)/govulncheck ## Look for known vulnerabilities in the code that the programs call.
	$(BIN)/govulncheck ./function ./agent ./plugin

.PHONY: pull
pull: ## Pull the packages and the chart of VERSION from REGISTRY without credentials.
	go run ./package/build -version $(VERSION) -registry $(REGISTRY) -pull

# The workflow's steps are targets, so that make rehearse runs the same commands. cosign needs the identity of the workflow.
.PHONY: draft
draft: $(BIN)/cosign ## Sign the checksums, and create a draft of the release on GitHub.
	$(BIN)/cosign sign-blob --yes $(SIGN_FLAGS) --bundle dist/plugin/checksums.txt.bundle dist/plugin/checksums.txt
	$(GH) release create $(VERSION) --draft --verify-tag --notes-file dist/notes.md dist/plugin/* dist/sbom*.json

.PHONY: publish
publish: $(BIN)/cosign ## Push and sign the packages, and publish the draft. Standard input has the password of the user LOGIN.
	$(BIN)/cosign login $(firstword $(subst /, ,$(REGISTRY))) --username '$(LOGIN)' --password-stdin
	$(MAKE) push
	packages=$$($(PUBLISHED)); for package in $$packages; do \
	  $(BIN)/cosign sign --yes --recursive $(SIGN_FLAGS) "$$package"; \
	done
	$(GH) release edit $(VERSION) --draft=false

# Go must not download a newer version of itself for a tool: on GitHub, setup-go forbids that.
$(BIN)/cosign $(BIN)/cyclonedx-gomod $(BIN)/govulncheck: package/release.mk go.mod
	GOTOOLCHAIN=$(firstword $(shell go env GOVERSION)) GOBIN=$(BIN) go install $(TOOL)
$(BIN)/cosign: TOOL := $(COSIGN)
$(BIN)/cyclonedx-gomod: TOOL := $(CYCLONEDX)
$(BIN)/govulncheck: TOOL := $(GOVULNCHECK)
