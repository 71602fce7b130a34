#!/usr/bin/env bash
# build.sh FOLDER TOOL...: builds test tools at the versions pinned here, as FOLDER/TOOL, each beside a TOOL.key.
# The key hashes what goes into the binary: the Go toolchain, the module's pins, the package and the flags. While it
# stays the same nothing is built.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
say() { printf '%s %s\n' "$(date +%H:%M:%S)" "$*" >&2; }

[ $# -ge 2 ] || { say "usage: build.sh FOLDER TOOL..."; exit 2; }
mkdir -p "$1"
folder=$(cd "$1" && pwd)
shift

export CGO_ENABLED=0

# The oldest Crossplane runs with the oldest provider, and the newest with the newest.
case ${CROSSPLANE:-2.3} in
  2.3) core=$here provider=$here/provider-kubernetes ;;
  2.5) core=$here/crossplane-2.5 provider=$here/provider-kubernetes-1.4 ;;
  *) say "CROSSPLANE is $CROSSPLANE: set it to 2.3 or 2.5"; exit 2 ;;
esac

# A version of Kubernetes with a module of its own is always built, because conda-forge lacks it.
kubernetes=$here/kubernetes
[ ! -d "$kubernetes-${KUBERNETES:-}" ] || kubernetes+=-$KUBERNETES

# GitHub's runners have conda.
conda=$(command -v micromamba || command -v conda || true)

# take_packaged TOOL takes the tool from conda-forge. It fails if the tool has to be built. KUBERNETES and HELM_VERSION ask for another
# version than the pinned one. PACKAGED accepts a similar version, because Kubernetes and Helm take a quarter of an hour to build.
take_packaged() {
  local names asked version
  case $1 in
    kube-apiserver | kube-controller-manager | kube-proxy | kube-scheduler | kubectl | kubelet)
      [ "$kubernetes" = "$here/kubernetes" ] || return 1
      names=(kubernetes-server kubernetes-node kubernetes-client) asked=${KUBERNETES:-} version=${KUBERNETES:-1.34.3}
      ;;
    helm) names=(kubernetes-helm) asked=${HELM_VERSION:-} version=${HELM_VERSION:-4.2.0} ;;
    traefik) names=(traefik) asked=3.7.1 version=3.7.1 ;; # Go cannot download all of its modules.
    *) return 1 ;;
  esac
  [ -n "$asked${PACKAGED:-}" ] || return 1
  local prefix=$folder/.${names[0]}-$version
  if [ ! -e "$prefix.done" ]; then
    say "installing ${names[0]} $version"
    rm -rf "$prefix"
    if [ -z "$conda" ] || ! "$conda" create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge "${names[@]/%/=$version}" >&2; then
      # A test of one version must not pass with another.
      [ -z "$asked" ] || { say "cannot install $1 $asked: install micromamba or conda, and name a version that conda-forge has"; exit 1; }
      PACKAGED=''
      return 1
    fi
    touch "$prefix.done"
  fi
  rm -f "$folder/$1.key"
  [ "$prefix/bin/$1" -ef "$folder/$1" ] || ln -f "$prefix/bin/$1" "$folder/$1" || exit
}

# sources MODULE prints what a module's programs are built from. The folder of all the modules has no code of its own.
sources() {
  cat "$1/go.mod" "$1/go.sum"
  [ "$1" = "$here" ] || find "$1" -name '*.go' | LC_ALL=C sort | while IFS= read -r file; do cat "$file"; done
}

for tool in "$@"; do
  if take_packaged "$tool"; then
    continue
  fi
  module=$here package='' flags='-s -w' variables='' tags=''
  case $tool in
    crossplane-core)
      module=$core
      package=github.com/crossplane/crossplane/v2/cmd/crossplane
      # Without its version Crossplane refuses each package that names the versions it is made for.
      version=$(cd "$module" && go list -m -f '{{.Version}}' github.com/crossplane/crossplane/v2)
      variables="-X github.com/crossplane/crossplane-runtime/v2/pkg/version.version=$version"
      ;;
    crossplane)
      package=github.com/crossplane/cli/v2/cmd/crossplane
      version=$(cd "$module" && go list -m -f '{{.Version}}' github.com/crossplane/cli/v2)
      variables="-X github.com/crossplane/crossplane-runtime/v2/pkg/version.version=$version"
      ;;
    versitygw)
      module=$here/versitygw
      package=github.com/versity/versitygw/cmd/versitygw
      ;;
    restic)
      module=$here/../../../package/restic
      package=github.com/restic/restic/cmd/restic
      tags=disable_grpc_modules,debug # For --insecure-kdf.
      ;;
    golangci-lint)
      module=$here/golangci-lint
      package=github.com/golangci/golangci-lint/v2/cmd/golangci-lint
      version=$(cd "$module" && go list -m -f '{{.Version}}' github.com/golangci/golangci-lint/v2)
      variables="-X main.version=${version#v}"
      ;;
    provider-kubernetes)
      module=$provider
      package=github.com/crossplane-contrib/provider-kubernetes/cmd/provider
      ;;
    kube-state-metrics)
      module=$here/kube-state-metrics
      package=k8s.io/kube-state-metrics/v2
      ;;
    helm)
      module=$here/helm
      package=helm.sh/helm/v3/cmd/helm
      ;;
    helm-operator)
      module=$here/helm-operator
      package=github.com/operator-framework/operator-sdk/cmd/helm-operator
      ;;
    chart-render)
      module=$here/helm
      package=./chart-render
      ;;
    cert-manager | coredns)
      module=$here/$tool
      package=.
      ;;
    network-policies | metrics-server)
      module=$here/addons
      package=./$tool
      ;;
    csi-driver)
      module=$here/csi
      package=.
      ;;
    csi-provisioner)
      module=$here/csi
      package=github.com/kubernetes-csi/external-provisioner/v6/cmd/csi-provisioner
      ;;
    csi-snapshotter | snapshot-controller)
      module=$here/csi
      package=github.com/kubernetes-csi/external-snapshotter/v8/cmd/$tool
      ;;
    kustomize-controller | source-controller)
      module=$here/flux
      package=github.com/fluxcd/$tool
      ;;
    function-patch-and-transform)
      module=$here/patch-and-transform
      package=github.com/crossplane-contrib/function-patch-and-transform
      ;;
    etcd) package=go.etcd.io/etcd/server/v3 ;;
    kube-apiserver | kube-controller-manager | kube-proxy | kube-scheduler | kubectl | kubelet)
      module=$kubernetes
      package=k8s.io/kubernetes/cmd/$tool
      version=$(cd "$module" && go list -m -f '{{.Version}}' k8s.io/kubernetes)
      minor=${version#v1.}
      for path in k8s.io/component-base/version k8s.io/client-go/pkg/version; do
        variables+=" -X $path.gitVersion=$version -X $path.gitMajor=1 -X $path.gitMinor=${minor%%.*} -X $path.gitTreeState=clean"
      done
      ;;
    *) say "unknown tool $tool"; exit 2 ;;
  esac

  key=$({ go version; printf '%s\n' "$package" "$flags $variables${tags:+ $tags}"; sources "$module"; } |
    { sha256sum 2>/dev/null || shasum -a 256; } | cut -d' ' -f1)
  if [ -x "$folder/$tool" ] && [ "$(cat "$folder/$tool.key" 2>/dev/null)" = "$key" ]; then
    continue
  fi
  say "building $tool (takes minutes when the Go cache is empty)"
  start=$SECONDS
  (cd "$module" && go build -trimpath -buildvcs=false -tags "$tags" -gcflags=all=-dwarf=false -ldflags "$flags $variables" -o "$folder/.$tool.$$" "$package")
  mv "$folder/.$tool.$$" "$folder/$tool"
  printf '%s\n' "$key" >"$folder/$tool.key"
  say "built $tool in $((SECONDS - start)) s"
done
