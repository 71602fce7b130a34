#!/usr/bin/env bash
# up.sh up|down: starts a local cluster with everything from this checkout, or deletes it. Needs BIN, VERSION and
# NODE_TOOLS from the Makefile.
set -euo pipefail

say() { printf '%5d s  %s\n' "$SECONDS" "$*"; }
fail() { printf 'cannot start a cluster: %s\n' "$*" >&2; exit 1; }
has_docker() { command -v docker >/dev/null && docker info >/dev/null 2>&1; }

# Each checkout has its own cluster. Checkouts can share BIN, so it has only tools.
checkout=$(pwd -P)
cluster=$checkout/.cache/cluster # the node without Docker, or the packages for kind
path=$checkout/.cache/up         # what belongs on the user's PATH
name=function-chroma-$(cksum <<<"$checkout" | cut -d' ' -f1) # of the kind cluster
# In the user's kubeconfig, kind would change the current context for all checkouts.
export KUBECONFIG=$path/kubeconfig

# Tools come from conda-forge if this machine has micromamba. PACKAGED= builds them.
export PACKAGED=${PACKAGED-1}

# wrap_kubectl PROGRAM writes the kubectl that uses this cluster and this plugin.
wrap_kubectl() {
  cat >"$path/kubectl" <<END
#!/bin/sh
exec env KUBECONFIG='$KUBECONFIG' KUBECACHEDIR='$path/cache' PATH="$path:\$PATH" '$1' "\$@"
END
  chmod +x "$path/kubectl"
}

# check_docker compares the size of Docker with the requests of the Pods, because a Pod without room stays Pending.
#
#                                               CPU    memory
#   kind's own Pods                             950m   290Mi
#   Crossplane and the function                 300m   640Mi
#   examples/single-node.yaml                   600m   2112Mi
#   or the tutorial: two Chromas and a Job      1160m  4768Mi
check_docker() {
  local size cpus memory
  size=$(docker info --format '{{.NCPU}} {{.MemTotal}}' 2>/dev/null) || return 0
  [[ $size =~ ^[1-9][0-9]*\ [1-9][0-9]*$ ]] || return 0 # Podman has other fields.
  cpus=${size% *} memory=$((${size#* } / 1024 / 1024))
  local has="Docker has $cpus CPUs and $memory MiB of memory" advice='Give Docker more in its settings, or in those of its virtual machine'
  [ "$cpus" != 1 ] || has=${has/CPUs/CPU}
  # The thresholds are below the advice, because the kernel keeps a part of the memory.
  if [ "$cpus" -lt 2 ] || [ "$memory" -lt 3100 ]; then
    fail "$has. One Chroma needs 2 CPUs and 4 GiB, and the tutorial needs 3 CPUs and 6 GiB. $advice"
  elif [ "$cpus" -lt 3 ] || [ "$memory" -lt 5700 ]; then
    echo "warning: $has. That is enough for one Chroma, but the tutorial needs 3 CPUs and 6 GiB. $advice" >&2
  fi
}

up_kind() {
  local kubectl
  # The PATH can have the kubectl of another checkout.
  kubectl=$(type -ap kubectl | grep -v '/\.cache/up/kubectl$' | sed -n 1p) || fail 'install kubectl first'
  wrap_kubectl "$kubectl"
  say 'starting a kind cluster, with Crossplane and the packages of this checkout. This takes some minutes'
  GOBIN=$BIN go install sigs.k8s.io/kind@v0.33.0
  # Without config_path, containerd 2.1 ignores this folder, and pulls from the registry with HTTPS.
  local hosts=/etc/containerd/certs.d
  "$BIN/kind" create cluster --name "$name" --wait 3m --config - <<END
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
containerdConfigPatches:
- |-
  [plugins."io.containerd.grpc.v1.cri".registry]
    config_path = "$hosts"
END
  docker run -d --name "$name-registry" --network kind -p 127.0.0.1::5000 registry:3 >/dev/null
  # The cluster pulls from the address in Docker's network. This machine pushes to the published port.
  local address port
  address=$(docker inspect -f '{{.NetworkSettings.Networks.kind.IPAddress}}' "$name-registry"):5000
  port=$(docker port "$name-registry" 5000/tcp | head -1)
  docker exec -i "$name-control-plane" sh -c "mkdir -p $hosts/$address && cat >$hosts/$address/hosts.toml" \
    <<<"[host.\"http://$address\"]"

  say 'installing Crossplane'
  test/support/tools/build.sh "$BIN" helm crossplane
  "$BIN/helm" upgrade --install crossplane crossplane --repo https://charts.crossplane.io/stable --version 2.5.0 --kube-context "kind-$name" \
    --namespace crossplane-system --create-namespace --wait --set 'args={--circuit-breaker-burst=500}' >/dev/null

  say 'building and installing the packages'
  local packages=(go run ./package/build -crossplane "$BIN/crossplane" -output "$cluster/packages" -version "$VERSION" -native)
  "${packages[@]}" -registry "$address"
  "${packages[@]}" -registry "$port" -push
  "$path/kubectl-chroma" install --context "kind-$name" --registry "$address" --version "$VERSION" --apply --yes >/dev/null
}

up_node() {
  [ "$(uname -s)" = Linux ] && [ "$(id -u)" = 0 ] || fail 'start Docker, or run this command on Linux as root'
  say 'there is no Docker, so Kubernetes starts as plain processes. The first build is slow'
  # shellcheck disable=SC2086 # It is a list.
  test/support/tools/build.sh "$BIN" $NODE_TOOLS versitygw
  mkdir -p "$cluster"
  say 'building the packages, and starting the cluster'
  # The cluster is this program, so it has to stay.
  go test -c -vet=off -tags e2e -o "$path/cluster" ./test/e2e
  (cd test/e2e && E2E_BIN=$BIN E2E_INSTALL=plugin E2E_PLUGIN=$path/kubectl-chroma E2E_KEEP=1 E2E_DIR=$cluster \
    "$path/cluster" -test.run '^$' 2>&1) | grep --line-buffered -vE '^PASS$|no tests to run|waiting for'
  # The node has its own network. kubectl stays outside, so that port-forward listens on this machine.
  local config=("$BIN/kubectl" config --kubeconfig "$path/kubeconfig") server log=$cluster/log/relay.log
  cp "$cluster/pki/admin.kubeconfig" "$path/kubeconfig"
  go build -o "$path/relay" ./test/e2e/relay
  server=$("${config[@]}" view -o 'jsonpath={.clusters[0].cluster.server}')
  server=$("$path/relay" "$(cat "$cluster/init.pid")" "${server#https://}" 2>"$log") || fail "$(cat "$log")"
  "${config[@]}" set-cluster e2e --server "https://$server" >/dev/null
  wrap_kubectl "$BIN/kubectl"
  # No provisioner runs on the node, so each volume serves one PVC. Each run of the tutorial takes two.
  for number in {1..50}; do
    mkdir -p "$cluster/volumes/$number"
    cat <<END
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$number}
spec:
  capacity: {storage: 10Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: local
  local: {path: "$cluster/volumes/$number"}
  nodeAffinity:
    required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/os, operator: Exists}]}]}
---
END
  done | "$path/kubectl" apply -f - >/dev/null
}

case $1 in
  up)
    # Crossplane would keep the installed packages, because the new ones have the same version.
    [ ! -e "$path" ] || fail 'there is one already. Delete it first, with its data: make down'
    start=up_node
    if has_docker; then
      check_docker
      start=up_kind
    fi
    say 'building the plugin'
    go build -ldflags='-s -w' -o "$path/kubectl-chroma" ./plugin
    "$start"
    say 'the cluster is ready. Try:'
    cat <<END

  export PATH=$path:\$PATH
  kubectl apply -f examples/single-node.yaml
  kubectl chroma status demo --watch

make down deletes the cluster.
END
    ;;
  down)
    if [ -e "$cluster/supervisor.pid" ]; then
      supervisor=$(cat "$cluster/supervisor.pid")
      # After a reboot, or in a copy of a checkout, the number belongs to another process.
      runs() { [ "/proc/$supervisor/exe" -ef "$path/cluster" ]; }
      if runs; then kill "$supervisor"; fi
      while runs; do sleep 0.1; done
    fi
    if [ -x "$BIN/kind" ] && has_docker; then
      "$BIN/kind" delete cluster --name "$name"
      docker rm -f "$name-registry" >/dev/null
    fi
    rm -rf "$cluster" "$path"
    ;;
esac
