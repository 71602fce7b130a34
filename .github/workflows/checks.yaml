name: checks
on:
  push: {branches: [main]}
  pull_request:
  workflow_call: # A release runs them first.
permissions: {contents: read}
# The jobs use the newest patch of Go. With go-version-file, they would get 1.27.0 and its known vulnerabilities.
jobs:
  lanes:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        lane: [test, lint, package, cluster, make test-all, make test-race, make up-test STACK=oldest, make release rehearse PLATFORMS=linux_amd64]
    steps:
    # The tests build earlier releases from the history.
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with: {fetch-depth: 0, persist-credentials: false}
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with: {go-version: '1.27', check-latest: true}
    # As root, so that the tests can mount disks and start a node.
    - run: sudo env "PATH=$PATH" .ci/run ${{ matrix.lane }}

  # The commands of the README, with kind.
  readme:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with: {persist-credentials: false}
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with: {go-version: '1.27', check-latest: true}
    - run: make up-test

  vulnerabilities:
    runs-on: ubuntu-24.04
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with: {persist-credentials: false}
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with: {go-version: '1.27', check-latest: true}
    - run: make vulnerabilities
