# The targets of a release. The Makefile includes this file, and sets VERSION and REGISTRY.

# PLATFORMS of the plugin.
PLATFORMS ?= linux_amd64 linux_arm64 darwin_amd64 darwin_arm64 windows_amd64 windows_arm64
# Tools of a release.
CYCLONEDX := github.com/CycloneDX/cyclonedx-gomod/cmd/cyclonedx-gomod@v1.10.0
COSIGN := github.com/sigstore/cosign/v2/cmd/cosign@v2.6.6
GOVULNCHECK := golang.org/x/vuln/cmd/govulncheck@v1.11.0

.PHONY: package
package: $(BIN)/crossplane ## Build the Crossplane packages and the Helm chart of VERSION for REGISTRY into dist/.
	go run ./package/build -crossplane $(BIN)/crossplane -output dist -version $(VERSION) -registry $(REGISTRY)
	@sha256sum dist/*.xpkg 2>/dev/null || shasum -a 256 dist/*.xpkg

.PHONY: push
push: $(BIN)/crossplane ## Push the packages and the chart in dist/ to REGISTRY. Run make package first.
	go run ./package/build -crossplane $(BIN)/crossplane -output dist -version $(VERSION) -registry $(REGISTRY) -push

.PHONY: plugin-release
plugin-release: ## Build the plugin of VERSION for all PLATFORMS into dist/plugin, with the Krew manifest.
	GOFLAGS="$(RELEASE_GOFLAGS)" PLATFORMS='$(PLATFORMS)' package/plugin.sh $(VERSION)

.PHONY: sbom
sbom: ## Write the Go modules in the packages into dist/sbom*.json, in the format of CycloneDX.
	@mkdir -p dist
	GOFLAGS= go run $(CYCLONEDX) mod -json -licenses -noserial -notimestamp -output dist/sbom.json .
	GOFLAGS= go run $(CYCLONEDX) mod -json -licenses -noserial -notimestamp -output dist/sbom-restic.json package/restic

# The documentation is for the version that the Makefile sets.
.PHONY: release
release: ## Build everything that a release has into dist/. This pushes nothing.
	@grep -qx 'VERSION ?= $(VERSION)' Makefile || { echo 'cannot release $(VERSION): set VERSION in the Makefile, and run go test ./docs'; exit 1; }
	$(MAKE) package plugin-release sbom
	package/notes.sh $(VERSION) $(REGISTRY) > dist/notes.md

.PHONY: release-test
release-test: ## Build a release for one platform, and check its files.
	$(MAKE) release PLATFORMS=linux_amd64
	DIST=$(CURDIR)/dist go test -count=1 -v -run TestReleaseIsComplete ./package/build

.PHONY: sign
sign: ## Sign the pushed packages and the checksums with cosign. It needs the identity of the GitHub workflow.
	for package in function-chroma configuration-chroma configuration-chroma-claims charts/function-chroma; do \
	  go run $(COSIGN) sign --yes --recursive "$(REGISTRY)/$$package:$(VERSION)"; \
	done
	go run $(COSIGN) sign-blob --yes --bundle dist/plugin/checksums.txt.bundle dist/plugin/checksums.txt

.PHONY: vulnerabilities
vulnerabilities: ## Look for known vulnerabilities in the code that the programs call.
	go run $(GOVULNCHECK) ./function ./agent ./plugin
