# `make help` lists the commands.

# macOS has make 3.81, which ignores .SHELLFLAGS.
SHELL := /bin/bash -euo pipefail
.DEFAULT_GOAL := help

# With the default of 100, compiling takes a sixth more CPU time for garbage collection.
export GOGC ?= 400
# All targets compile with the same flags, so that Go compiles each package once. Without -buildvcs=false, a build fails in a clone that
# belongs to another user.
BUILD_FLAGS := -buildvcs=false -trimpath -gcflags=all=-dwarf=false
export GOFLAGS := $(BUILD_FLAGS) $(filter-out $(BUILD_FLAGS),$(GOFLAGS))
export CGO_ENABLED := 0
# make lint runs all of vet. The vet of go test would analyse each dependency again.
TEST := go test -vet=off

# CACHE keeps built tools between runs.
CACHE ?= $(CURDIR)/.cache
BIN := $(CACHE)/bin
# The backup program and the S3 server of the tests.
export RESTIC := $(BIN)/restic
export VERSITYGW := $(BIN)/versitygw
# VERSION and REGISTRY of the packages.
VERSION ?= v0.1.0
REGISTRY ?= ghcr.io/function-chroma
# CROSSPLANE of the cluster tests: 2.3 with provider-kubernetes 1.3, or 2.5 with provider-kubernetes 1.4.
export CROSSPLANE := 2.3
# The ends of the ranges in docs/start/install.md, as versions of conda-forge. Only the newest Kubernetes is built from source.
OLDEST := KUBERNETES=1.30.3 HELM_VERSION=3.18.5
NEWEST := KUBERNETES=1.37 HELM_VERSION=4.2.0
# STACK=oldest or STACK=newest selects one of these ends for a target that runs Kubernetes or Helm.
STACK.oldest := $(OLDEST)
STACK.newest := $(NEWEST)
ifdef STACK
$(foreach setting,$(or $(STACK.$(STACK)),$(error Set STACK to oldest or newest)),$(eval export $(setting)))
endif
ACTIONLINT := github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
# FUZZTIME of each fuzz target, BENCHTIME of each benchmark.
FUZZTIME ?= 10s
BENCHTIME ?= 1s
# RAPID_SEED makes the property tests draw the same inputs in each run. With 0, they draw new ones.
export RAPID_SEED ?= 1
# rapid reads its seed before Go watches the environment, so a cached result could be that of another seed.
TEST += $(if $(filter-out 1,$(RAPID_SEED)),-count=1)
# SIM_ACTIONS is the smallest number of events in the simulation.
SIM_ACTIONS ?= 300000
# SIM_LEAST is how often each kind of event and result must appear.
SIM_LEAST ?= 50

# How the plugin of a release is built. The tag drops gRPC's trace pages: they use html/template, with
# which the linker has to keep every exported method.
RELEASE_GOFLAGS := -trimpath -tags=grpcnotrace -gcflags=all=-dwarf=false '-ldflags=-s -w'

# module FOLDER,PATH: the folder of a module's sources, at the version that FOLDER's go.mod has.
module = $$(cd $(1) && go mod download $(2) && go list -m -f '{{.Dir}}' $(2))

# What each contributor needs. make help lists the other targets below the last line that starts with ##@.
FIRST_TARGETS := help demo unit test lint generate up down clean

.PHONY: help
help: ## Show all commands.
	@awk -F ':.*## ' -v first='$(FIRST_TARGETS)' ' \
	  function show(name, topic) { \
	    if (!(name in text)) return; \
	    if (topic != shown) printf "%s%s:\n", shown ? "\n" : "", topic; \
	    shown = topic; printf "  make %-20s %s\n", name, text[name]; delete text[name] } \
	  /^##@ / { topic = substr($$0, 5) } \
	  /^[a-z0-9-]+:.*## / { all[++count] = $$1; text[$$1] = $$2; topicOf[$$1] = topic } \
	  END { few = split(first, names, " "); for (i = 1; i <= few; i++) show(names[i], "Start here"); \
	    for (i = 1; i <= count; i++) show(all[i], topicOf[all[i]]) }' $(MAKEFILE_LIST)

##@ Tests without a cluster

# Packages start in this order: a long one at the end would leave a core idle. Many tests wait for servers, so four packages run at once.
PACKAGES := ./test/history ./test/agent ./agent/... ./test/scenarios/... ./plugin/cmd/root ./...

# without PACKAGES,EXCEPT: the packages that have tests, except for some.
without = $$(go list -find -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' $(1) | grep -vxF "$$(go list -find $(2))")

# marked PATTERN: the folders with a test file that matches. The tests name their levels themselves: see CONTRIBUTING.md.
marked = $$(grep -rlE '$(1)' --include='*_test.go' --exclude-dir=.cache . | xargs -n1 dirname | sort -u)

# The tests of these packages take longer to link than to run, so the lower levels do not build them.
FROM_QUICK := ./docs ./test/agent ./test/demo ./test/history ./test/releases ./test/twin \
  ./test/scenarios ./test/scenarios/backups ./test/scenarios/distributed
FROM_MERGE := ./apis/definition ./apis/definition/validation ./apis/generate ./apis/input/v1beta1 ./apis/vald/v1 \
  ./function ./function/composition ./function/server \
  ./internal/cluster ./internal/simulator ./internal/simulator/store \
  ./package/build ./package/cluster ./package/setup \
  ./plugin ./plugin/lint/nodeloss \
  ./test/chartparity ./test/e2e/images ./test/e2e/retry ./test/gitops ./test/monitoring ./test/portable ./test/trial ./test/trial/newformat \
  ./test/support/fixture ./test/support/golden ./test/support/server ./test/support/skip ./test/support/workloads

# With -short, the property tests draw a fifth of their inputs.
.PHONY: unit
unit: ## Run the unit tests, which need no server and no tool.
	@TEST_LEVEL=unit $(TEST) -short $(call without,./...,$(FROM_QUICK) $(FROM_MERGE))

.PHONY: test
test: $(RESTIC) ## Run the quick tests, and one case of each guarantee with a real server.
	@TEST_LEVEL=quick $(TEST) -short -p 4 -timeout 60m $(call without,$(PACKAGES),$(FROM_MERGE))

# The level merge has two shards, which .ci/run runs side by side. Packages with tests of the level all take the longest,
# so they are the second shard. Neither shard repeats a package that has only quick tests.
SHARD.1 = $(call without,$(call marked,level\.(Merge|All)) $(FROM_MERGE),$(SHARD.2))
SHARD.2 = $(call marked,^[[:space:]]*skip\.Below.*level\.All)

.PHONY: test-merge
test-merge: $(if $(SHARD),,test) $(RESTIC) $(VERSITYGW) ## Also run the tests that decide whether a change is merged. SHARD=1 or SHARD=2 runs half of them.
	@TEST_LEVEL=merge $(TEST) -p 4 -timeout 60m $(foreach shard,$(or $(SHARD),2 1),$(or $(SHARD.$(shard)),$(error Set SHARD to 1 or 2)))

.PHONY: test-all
test-all: $(RESTIC) $(VERSITYGW) ## Run all tests that need no API server. Some need root, PostgreSQL, Prometheus or a C compiler.
	TEST_LEVEL=all $(TEST) -p 4 -timeout 60m $(PACKAGES)

# The race detector runs on all packages except these.
# It would mostly slow down SQLite. The tests in test/agent run the same code with the race detector.
NO_RACE := ./agent/volume
# The histories spend their time in that package too.
NO_RACE += ./test/history
# Each of these long simulations runs in one goroutine.
NO_RACE += ./test/scenarios/...
# These tests count allocations, and the race detector adds some.
NO_RACE_TESTS := TestBuildAllocatesLittle|TestLimitsRefuseWithLittleMemory

.PHONY: test-race
test-race: $(if $(filter ci,$(SUITE)),,$(RESTIC) $(VERSITYGW)) ## Run the tests under the race detector. SUITE=ci runs only the quick tests of the proxy and the gateway.
ifeq ($(SUITE),ci)
	TEST_LEVEL=quick CGO_ENABLED=1 $(TEST) -race -short -skip '$(NO_RACE_TESTS)' $(if $(RUN),-run '$(RUN)') ./agent/proxy ./agent/gateway
else
	CGO_ENABLED=1 $(TEST) -race -p 4 -timeout 120m -skip '$(NO_RACE_TESTS)' $(call without,$(PACKAGES),$(NO_RACE))
endif

##@ Try the product

# The compiler runs for a moment only: with garbage collection from 500 MiB on, it needs a seventh less CPU time.
.PHONY: demo
demo: ## Show growth, a refused downgrade, a power failure, an undone deletion and a lost disk. You need no cluster.
	@[ -e $(BIN)/demo ] || echo 'The first build takes some minutes.'
	@GOGC=off GOMEMLIMIT=500MiB go build -ldflags='-s -w' -o $(BIN)/demo ./test/demo && $(BIN)/demo

.PHONY: up
up: ## Start a local cluster with everything from this checkout, with Docker or as root on Linux.
	@BIN='$(BIN)' VERSION='$(VERSION)' NODE_TOOLS='$(NODE_TOOLS)' test/support/up.sh up

.PHONY: up-test
up-test: down ## Run make up and its first commands in a new local cluster, and delete it. It takes STACK=oldest.
	$(MAKE) up
	export PATH='$(CURDIR)'/.cache/up:$$PATH; kubectl apply -f examples/single-node.yaml; \
	  kubectl wait --for=condition=Ready chroma/demo --timeout=5m; kubectl chroma check demo --deep
	$(MAKE) down

# With Docker, make up would use the Kubernetes of kind.
ifdef STACK
up-test: export DOCKER_HOST := unix:///dev/null
endif

.PHONY: down
down: ## Delete the local cluster.
	@BIN='$(BIN)' test/support/up.sh down

##@ Check the code

# golangci-lint needs gigabytes of memory, so it runs with the default GOGC.
.PHONY: lint
lint: $(BIN)/golangci-lint ## Run golangci-lint, and actionlint on the workflows.
	go run $(ACTIONLINT)
	GOGC=100 $(BIN)/golangci-lint run --build-tags e2e,bench,gitops,route,tools,release ./...

.PHONY: generate
generate: ## Generate the definitions and the Compositions from the Go code.
	go generate ./...

# By default, Go shortens each new input for up to a minute. A target with long inputs would do nothing else.
.PHONY: fuzz
fuzz: ## Fuzz each parser for FUZZTIME (10s), and print an input that fails.
	@grep -rE '^func Fuzz' --include='*_test.go' . | sed -E 's/^(.*)\/[^/]*:func (Fuzz[A-Za-z0-9_]*).*/\1 \2/' | while read -r folder target; do \
	  echo "$$folder $$target"; \
	  $(TEST) -run '^$$' -fuzz "^$$target$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 10x "$$folder" </dev/null || \
	    { git ls-files -z --others "$$folder/testdata/fuzz/$$target" | xargs -0 cat; exit 1; }; \
	done

##@ Test the package and the plugin

.PHONY: render-test
render-test: $(addprefix $(BIN)/,crossplane crossplane-core function kubectl-chroma) ## Render the examples with the real Crossplane. UPDATE=1 rewrites the golden files.
	CROSSPLANE_CLI=$(BIN)/crossplane CROSSPLANE_CORE=$(BIN)/crossplane-core FUNCTION=$(BIN)/function \
	  CROSSPLANE_CRDS=$(call module,test/support/tools,github.com/crossplane/crossplane/v2)/cluster/crds \
	  PROVIDER_KUBERNETES_CRDS=$(call module,test/support/tools/provider-kubernetes,github.com/crossplane-contrib/provider-kubernetes)/package/crds \
	  UPDATE=$(UPDATE) $(TEST) -tags tools -count=1 -v ./test/render

.PHONY: package-test
package-test: $(BIN)/crossplane $(BIN)/helm ## Check the Helm chart, and that the packages are reproducible and can be pushed. It takes STACK.
	CROSSPLANE_CLI=$(BIN)/crossplane HELM=$(BIN)/helm $(TEST) -tags tools -count=1 -v -run 'TestBuildAndPush|TestChart' ./package/build

.PHONY: plugin-apiserver
plugin-apiserver: $(addprefix $(BIN)/,etcd kube-apiserver kubectl helm) ## Test the definitions, the chart and the plugin with a real API server. It takes STACK.
	E2E_BIN=$(BIN) HELM=$(BIN)/helm $(TEST) -tags tools -count=1 -v ./test/apiserver

include package/release.mk

##@ Compare with releases and models

.PHONY: record-release
record-release: $(BIN)/restic ## Record what COMMIT offers and stores, for the tests in test/releases. It needs Linux and root.
	go run ./test/releases/record -commit '$(COMMIT)' -restic $(abspath $(BIN)/restic)
	E2E_RECORD='$(COMMIT)' $(MAKE) e2e RUN=TestUpgradeFromRelease

.PHONY: chart-parity
chart-parity: $(BIN)/chart-render ## Compare distributed Chroma with its Helm chart: CHART=<checkout of Chroma> VERSION=93652ec.
	go run ./test/chartparity -checkout '$(CHART)' -version '$(VERSION)' -render $(BIN)/chart-render

.PHONY: vald-parity
vald-parity: ## Compare the schema and the default template of ValdRelease with Vald: CHECKOUT=<checkout of Vald v1.8.1>.
	VALD_CHECKOUT='$(abspath $(or $(CHECKOUT),$(error Set CHECKOUT to a checkout of Vald)))' $(TEST) -count=1 -run EqualsCheckout ./function/decider/vald/release ./function/decider/vald/config

.PHONY: sim
sim: ## Test the function with SIM_ACTIONS (300000) random events in a simulated cluster.
	SIM_ACTIONS=$(SIM_ACTIONS) SIM_LEAST=$(SIM_LEAST) $(TEST) -count=1 -v -timeout 120m -run TestSimulation ./test/scenarios

##@ Tests on a real cluster

# What a node runs, and what installs the packages on it.
NODE_TOOLS := etcd kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy kubectl coredns network-policies helm crossplane crossplane-core provider-kubernetes
E2E_TOOLS := $(NODE_TOOLS) helm-operator kube-state-metrics metrics-server versitygw restic

# The cluster tests of CI: one for each kind of guarantee, without the slow tests.
E2E_CI := TestExample TestImageSize TestDataStays TestDeletion TestRetainRightBefore TestRetainWhileDown \
  TestRefusals TestWebhook TestDistributedObjects TestVald \
  TestDamagedIndexIsRebuilt TestMistypedTag TestAccess TestChart TestGateway \
  TestValdKeepsVectors TestUpgradeFromRelease TestNeighbourFillsDisk
# CI upgrades only from the last release. That test also makes backups, and restores a continuous one.
LAST_RELEASE = $$(sort test/releases/testdata/*/commit.txt | tail -1 | cut -d" " -f2 | cut -c1-8)

# Each SUITE has its tests, and may have a build tag, a file that it needs, and commands that run before it.
TESTS.ci = ^($$(echo $(E2E_CI) | tr ' ' '|'))$$
BEFORE.ci = for test in $(E2E_CI); do grep -rq "^func $$test(" test/e2e || { echo "E2E_CI names $$test, which does not exist"; exit 1; }; done; \
  export E2E_RESTARTS=3 E2E_RELEASES=$(LAST_RELEASE);
# The real servers of distributed Chroma.
TESTS.distributed = ^TestDistributed(Servers|Example|Backup|Disaster|Stores|Upgrade|Move)
NEEDS.distributed = $(CACHE)/applications/requirements.txt
BEFORE.distributed = $(if $(E2E_DISTRIBUTED_IMAGES),,$(error Set E2E_DISTRIBUTED_IMAGES to a registry or a folder with the images)) \
  export PYTHON=$(CACHE)/applications/bin/python;
# The real Argo CD and Flux, and a Composition of your own.
TESTS.gitops = ^Test(GitOps|OwnComposition)
TAG.gitops = gitops
BEFORE.gitops = $(if $(E2E_ARGOCD),,$(error Set E2E_ARGOCD to a folder with argocd, application-crd.yaml and appproject-crd.yaml)) \
  test/support/tools/build.sh $(BIN) source-controller kustomize-controller function-patch-and-transform;
# The example of an HTTPRoute, with the real Traefik and cert-manager.
TESTS.route = ^TestRoute
TAG.route = route
BEFORE.route = test/support/tools/build.sh $(BIN) traefik cert-manager;
# Each component is killed ten times during upgrades.
TESTS.soak = TestFaults
BEFORE.soak = export E2E_ROUNDS=10;

E2E_SELECTED = $(if $(RUN),'$(RUN)',"$(if $(SUITE),$(or $(TESTS.$(SUITE)),$(error There is no SUITE $(SUITE): see make help)))")

.PHONY: e2e
e2e: e2e-tools $(NEEDS.$(SUITE)) ## Run the tests on a new, real cluster: all, RUN=TestName, or SUITE=ci, distributed, gitops, route or soak. It takes STACK and CROSSPLANE.
	$(BEFORE.$(SUITE)) E2E_BIN=$(BIN) $(TEST) -tags e2e,$(or $(E2E_TAGS),$(TAG.$(SUITE))) -count=1 -v -timeout 200m -p 1 \
	  -run $(E2E_SELECTED) ./test/e2e/cluster ./test/e2e

.PHONY: e2e-tools
e2e-tools: $(addprefix $(BIN)/,$(E2E_TOOLS)) ## Build the tools for the cluster tests. The first time is slow.

.PHONY: e2e-tutorial
e2e-tutorial: ## Run make up without Docker, the commands of the tutorial, and make down.
	$(TEST) -tags e2e -count=1 -v -timeout 120m ./test/e2e/tutorial

##@ Test real servers and their data

# ALL=1 takes 20 minutes and 3.5 GB.
.PHONY: trial
trial: ## Test whether a version opens the data of another: FROM=1.4.1 TO=1.5.9, or ALL=1 for each pair. RUNTIME=docker uses images.
	go run ./test/trial/cmd $(if $(ALL),-all,-from '$(FROM)' -to '$(TO)' -runtime '$(RUNTIME)')

.PHONY: new-format
new-format: ## Test a release, and print its rows for the tables: VERSION=1.5.10, or IMAGE=<image> RUNTIME=docker. HISTORIES=50.
	go run ./test/trial/newformat -version '$(if $(filter file,$(origin VERSION)),,$(VERSION))' -image '$(IMAGE)' -runtime '$(RUNTIME)' \
	  $(if $(HISTORIES),-histories $(HISTORIES))

.PHONY: trial-power
trial-power: ## Cut the power of Chroma or VecturaDB on Linux as root: FAILURES=20 CHROMA=1.5.9 FILESYSTEM=xfs.
	go run ./test/trial/power $(if $(FAILURES),-failures $(FAILURES)) $(if $(CHROMA),-version $(CHROMA)) $(if $(FILESYSTEM),-filesystem $(FILESYSTEM)) \
	  $(if $(POWER_SEED),-seed $(POWER_SEED))

.PHONY: histories
histories: $(RESTIC) $(VERSITYGW) ## Test repairs, erasures and restores on random data: HISTORIES=500 VECTURADB_HISTORIES=100 LOST_VOLUMES=200 HISTORY_SEED=1, or SUITE=ci.
ifeq ($(SUITE),ci)
	HISTORIES=3 VECTURADB_HISTORIES=1 LOST_VOLUMES=1 \
		$(TEST) -count=1 -timeout 30m -run 'TestHistories|TestTimelines|TestLostVolumes' ./test/history
else
	HISTORIES=$(or $(HISTORIES),500) VECTURADB_HISTORIES=$(or $(VECTURADB_HISTORIES),100) \
		LOST_VOLUMES=$(or $(LOST_VOLUMES),200) \
		$(TEST) -count=1 -v -timeout 180m -run 'TestHistories|TestTimelines|TestLostVolumes' ./test/history
	CATALOG_HISTORIES=10000 $(TEST) -count=1 -v -run TestHistories ./internal/catalog
	EACH_FILE=1 $(TEST) -count=1 -timeout 60m -run TestEachFileDamaged ./test/agent
endif

OLD_CHROMAS := $(foreach version,0.4.24 0.5.23 0.6.3 1.0.21,$(CACHE)/old/$(version)/bin/chroma)

.PHONY: applications-test
applications-test: $(CACHE)/applications/requirements.txt $(OLD_CHROMAS) $(RESTIC) ## Run applications, a browser and Chroma's own tests through the gateway, and test copies of old folders.
	go build -o $(BIN)/agent ./agent
	AGENT=$(BIN)/agent PYTHON=$(CACHE)/applications/bin/python OLD_PYTHONS=$(CACHE)/old $(TEST) -tags tools -count=1 -v -timeout 60m $(if $(RUN),-run '$(RUN)') ./test/applications

# Old versions of Chroma need NumPy 1, and so an old Python.
$(CACHE)/old/%/bin/chroma:
	rm -rf $(CACHE)/old/$*
	$$(command -v micromamba || echo conda) create --quiet --yes --prefix $(CACHE)/old/$* --override-channels --channel conda-forge python=3.11 pip
	$(CACHE)/old/$*/bin/pip install --quiet --no-compile chromadb==$* 'numpy<2'

$(CACHE)/pgvector/bin/postgres:
	$$(command -v micromamba || echo conda) create --quiet --yes --prefix $(CACHE)/pgvector --override-channels --channel conda-forge postgresql pgvector

$(CACHE)/applications/requirements.txt: test/applications/requirements.txt .python-version
	python3 -m venv --clear $(@D)
	$(@D)/bin/pip install --quiet --no-deps --requirement $<
	cp $< $@

##@ Measure

# Each BENCH has its command, and may have files that it needs. docs/development/checks.md says what each one measures.
ONCE = $(TEST) -run '^$$' -benchtime 1x -timeout 0
ON_CLUSTER = $(MAKE) e2e E2E_TAGS=bench
BENCH.go = $(TEST) -run '^$$' -bench '$(or $(RUN),.)' -benchtime $(BENCHTIME) -benchmem $(if $(RUN),$(call marked,^func $(RUN)),./...)
BENCH.index = GOGC=25 $(ONCE) -bench '^BenchmarkBuild$$' ./agent/volume/hnsw
BENCH.requests = RECORDS=$(or $(RECORDS),100000) $(ONCE) -bench '$(or $(RUN),^BenchmarkRequests)' -benchtime $(or $(ROUNDS),21)x ./test/agent
BENCH.copy = PYTHON=$(CACHE)/applications/bin/python $(ONCE) -bench '^BenchmarkCopy' ./test/agent
NEEDS.copy = $(CACHE)/applications/requirements.txt
BENCH.plugin = E2E_BIN=$(BIN) $(ONCE) -tags tools -bench . ./test/apiserver
NEEDS.plugin = $(BIN)/etcd $(BIN)/kube-apiserver
BENCH.searches = PGVECTOR=$(CACHE)/pgvector $(ON_CLUSTER) RUN='$(or $(RUN),^TestMeasureSearches)'
NEEDS.searches = $(CACHE)/pgvector/bin/postgres
BENCH.imports = $(ON_CLUSTER) RUN=^TestMeasureImports
BENCH.million = RECORDS=$(or $(RECORDS),1000000) $(ONCE) -bench '^BenchmarkLargeImport$$' ./test/agent
NEEDS.million = $(RESTIC) $(VERSITYGW)
BENCH.backup = $(ON_CLUSTER) RUN=^TestMeasureBackup
BENCH.continuous = $(ON_CLUSTER) RUN=^TestMeasureContinuous
BENCH.traffic = $(ON_CLUSTER) RUN=^TestMeasureTraffic
BENCH.sizes = $(ON_CLUSTER) RUN=^TestMeasureSizes
BENCH.prompt = $(ON_CLUSTER) RUN=^TestMeasurePrompt

.PHONY: bench
bench: $(NEEDS.$(BENCH)) ## Run the Go benchmarks, or RUN=BenchmarkAdd, or BENCH=index, requests, copy, plugin, searches, imports, million, backup, continuous, traffic, sizes or prompt.
	$(or $(BENCH.$(or $(BENCH),go)),$(error There is no BENCH $(BENCH): see make help))

.PHONY: clean
clean: ## Remove all build results and cached tools.
	rm -rf dist $(CACHE)

# Tools at pinned versions, built once: build.sh compares what they are made from.
$(sort $(addprefix $(BIN)/,$(E2E_TOOLS) golangci-lint chart-render)): FORCE
	@test/support/tools/build.sh $(BIN) $(@F)

$(BIN)/function: FORCE
	go build -o $@ ./function

$(BIN)/kubectl-chroma: FORCE
	go build -ldflags='-s -w' -o $@ ./plugin

.PHONY: FORCE
FORCE:
