# Push a tag like v0.1.0 to release that version.
name: release
on:
  push: {tags: ["v*"]}
permissions: {}
env:
  VERSION: ${{ github.ref_name }}
  REGISTRY: ghcr.io/${{ github.repository_owner }}
jobs:
  checks:
    uses: ./.github/workflows/checks.yaml
    permissions: {contents: read}
  release:
    needs: checks
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: write # the release
      packages: write # the packages
      id-token: write # their signatures
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with: {fetch-depth: 0, persist-credentials: false}
    # Without a cache, which a pull request could have changed.
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with: {go-version: '1.27', check-latest: true, cache: false}
    - run: make vulnerabilities
    - run: make release
    # Each tool runs before anything is published. The signature and the draft also try the identity and the token of this job.
    - run: make rehearse
    - run: make draft
    # From here on, users can see the release.
    - run: make publish LOGIN="$GITHUB_ACTOR" <<<"$GH_TOKEN"
  # New packages are private. This is a job of its own, so that you can run it again after you have made them public.
  pull:
    needs: release
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions: {contents: read}
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with: {persist-credentials: false}
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with: {go-version: '1.27', check-latest: true, cache: false}
    - run: make pull
