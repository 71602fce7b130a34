# The checks that are too slow for each change, or that need more than a package registry.
# The number of the run gives the seeds, so a repeated job has the same ones.
name: scheduled
on:
  schedule:
  - cron: '17 2 * * *'
  workflow_dispatch: # Start it before a release.
permissions: {contents: read}
jobs:
  slow:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        target:
        - test-all test-race
        - sim
        - histories
        - trial-power
        - fuzz FUZZTIME=1m
        - applications-test
        - bench BENCH=traffic
        - vulnerabilities
        - e2e-tutorial
        - e2e SUITE=route
        - up-test STACK=oldest
        # With the newest API server, which conda-forge lacks.
        - plugin-apiserver STACK=newest
        # All cluster tests: both ends of Crossplane, provider-kubernetes, Kubernetes and Helm.
        - e2e STACK=oldest CROSSPLANE=2.3
        - e2e STACK=newest CROSSPLANE=2.5
        # Chroma's official image.
        - e2e E2E_CHROMA_IMAGES=docker.io/chromadb/chroma
        - trial FROM=1.4.1 TO=1.5.9 RUNTIME=docker
    steps:
    # The tests build earlier releases from the history.
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with: {fetch-depth: 0, persist-credentials: false}
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with: {go-version: '1.27', check-latest: true}
    - run: sudo env "PATH=$PATH" "NIGHT=$GITHUB_RUN_NUMBER" .ci/run make ${{ matrix.target }}

  # Vald's official images and its chart, instead of the stand-in.
  vald:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with: {persist-credentials: false}
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with: {repository: vdaas/vald, ref: v1.8.1, path: .cache/original, persist-credentials: false}
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with: {go-version: '1.27', check-latest: true}
    - run: sudo env "PATH=$PATH" "NIGHT=$GITHUB_RUN_NUMBER" .ci/run make e2e RUN=TestVald E2E_VALD_IMAGES=docker.io E2E_VALD_CHECKOUT=.cache/original

  # The real Argo CD and Flux.
  gitops:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with: {persist-credentials: false}
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with: {go-version: '1.27', check-latest: true}
    - env: {TAG: v3.4.7}
      run: |
        mkdir "$RUNNER_TEMP/argocd" && cd "$RUNNER_TEMP/argocd"
        curl --fail --location --output argocd "https://github.com/argoproj/argo-cd/releases/download/$TAG/argocd-linux-amd64"
        curl --fail --remote-name-all "https://raw.githubusercontent.com/argoproj/argo-cd/$TAG/manifests/crds/{application,appproject}-crd.yaml"
        chmod +x argocd
    - run: sudo env "PATH=$PATH" "NIGHT=$GITHUB_RUN_NUMBER" .ci/run make e2e SUITE=gitops "E2E_ARGOCD=$RUNNER_TEMP/argocd"

  # The official images of distributed Chroma, instead of the stand-in: the newest version, an upgrade to it, and the
  # example. Only some machines have AVX-512, so the same job has to look for it and to run the tests.
  # A job cannot skip itself: the next job has the result.
  try-distributed:
    outputs:
      tests: ${{ steps.tests.outcome }}
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with: {persist-credentials: false}
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with: {go-version: '1.27', check-latest: true}
    - id: machine
      run: |
        if ! grep -qw avx512f /proc/cpuinfo; then
          echo '::warning::This machine lacks AVX-512, so the images of distributed Chroma did not run.'
        else
          echo ready=true >>"$GITHUB_OUTPUT"
        fi
    - id: tests
      if: steps.machine.outputs.ready
      run: sudo env "PATH=$PATH" "NIGHT=$GITHUB_RUN_NUMBER" .ci/run make e2e SUITE=distributed E2E_DISTRIBUTED_IMAGES=docker.io
  distributed:
    needs: try-distributed
    if: ${{ !cancelled() && needs.try-distributed.outputs.tests != 'skipped' }}
    runs-on: ubuntu-24.04
    env:
      TESTS: ${{ needs.try-distributed.outputs.tests }}
    steps:
    - run: test "$TESTS" = success

  # Each image of each version of distributed Chroma must exist. This needs no AVX-512.
  distributed-images:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with: {persist-credentials: false}
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with: {go-version: '1.27', check-latest: true}
    - run: go run ./test/published

  # The newest release of each product against our tables. The log ends with the rows that the tables lack.
  newest:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        repository: [docker.io/chromadb/chroma, ghcr.io/vecturadb/vecturadb]
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with: {fetch-depth: 0, persist-credentials: false}
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with: {go-version: '1.27', check-latest: true}
    - shell: bash
      env:
        REPOSITORY: ${{ matrix.repository }}
      # With a tilde, sort puts a preview before its release.
      run: |
        tag=$(skopeo list-tags "docker://$REPOSITORY" | jq -r '.Tags[]' | grep -xE '[0-9]+\.[0-9]+\.[0-9]+(-preview\.[0-9]+(\.post[1-9])?)?' |
          tr - '~' | sort -V | tail -n 1 | tr '~' -)
        docker pull "$REPOSITORY:$tag"
        sudo env "PATH=$PATH" "NIGHT=$GITHUB_RUN_NUMBER" .ci/run make new-format "IMAGE=$REPOSITORY:$tag" RUNTIME=docker

  # Our objects against Chroma's chart, and our schema and template against Vald's.
  originals:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        include:
        - repository: chroma-core/chroma
          commit: 93652ec0869489b803fe1682427fc02bd47bec14
          target: chart-parity CHART=.cache/original VERSION=93652ec
        - repository: vdaas/vald
          commit: v1.8.1
          target: vald-parity CHECKOUT=.cache/original
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with: {persist-credentials: false}
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        repository: ${{ matrix.repository }}
        ref: ${{ matrix.commit }}
        path: .cache/original
        persist-credentials: false
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with: {go-version: '1.27', check-latest: true}
    - run: make ${{ matrix.target }}
