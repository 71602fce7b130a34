#!/usr/bin/env bash
# check-chroma.sh FOLDER [FLAG...]: lints each Chroma and ValdOperatorRelease in FOLDER. It then lets Crossplane's CLI print and
# validate the objects that they have when they are ready. The flags are -R, --input, --composition and --claims.
#
# With Docker, set CHROMA_FUNCTION to the package of the function that you have installed. The script then builds nothing,
# and needs crossplane and kubectl-chroma.
#
# Without Docker, set CHROMA_COMMIT to the commit that you have installed. The script then needs Go and git. Its first run
# builds for some minutes. Later runs take seconds if you keep the folder .chroma. CHROMA_BIN names a folder that has the
# built programs already: crossplane, crossplane-core, function and kubectl-chroma.
set -euo pipefail

work=$(mktemp -d)
function_pid=''
trap '[ -z "$function_pid" ] || kill "$function_pid"; rm -rf "$work"' EXIT

build() {
  local sources=${CHROMA_SOURCES:-$PWD/.chroma/${CHROMA_COMMIT:-main}}
  if [ ! -d "$sources" ]; then
    # The folder gets its name last, so that a failed checkout leaves no other commit there.
    git clone --quiet --filter=blob:none https://github.com/function-chroma/function-chroma "$work/clone"
    git -C "$work/clone" checkout --quiet "${CHROMA_COMMIT:-main}"
    mkdir -p "$(dirname "$sources")"
    mv "$work/clone" "$sources"
  fi
  CHROMA_BIN=$(cd "$sources" && pwd)/.cache/bin
  "$sources/test/support/tools/build.sh" "$CHROMA_BIN" crossplane crossplane-core
  go -C "$sources" build -o "$CHROMA_BIN/function" ./function
  go -C "$sources" build -o "$CHROMA_BIN/kubectl-chroma" ./plugin
}

# start_function runs the function as a process, and tells Crossplane to call it instead of a container.
start_function() {
  local address=''
  "$CHROMA_BIN/function" --insecure --address "127.0.0.1:${FUNCTION_PORT:-0}" --metrics-address '' 2>"$work/function.log" &
  function_pid=$!
  until [ -n "$address" ]; do
    sleep 0.1
    kill -0 "$function_pid" 2>/dev/null || { function_pid=''; cat "$work/function.log" >&2; exit 1; }
    address=$(sed -n '/"Serving"/s/.*"address":"\([^"]*\)".*/\1/p' "$work/function.log")
  done
  flags+=(
    --crossplane-binary "$CHROMA_BIN/crossplane-core"
    --function-annotations render.crossplane.io/runtime=Development
    --function-annotations "render.crossplane.io/runtime-development-target=$address"
  )
}

flags=(--include-full-xr)
if [ -z "${CHROMA_FUNCTION:-}" ]; then
  [ -n "${CHROMA_BIN:-}" ] || build
  PATH=$CHROMA_BIN:$PATH
  start_function
fi

cat >"$work/function.yaml" <<YAML
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata: {name: function-chroma}
spec: {package: "${CHROMA_FUNCTION:-}"}
YAML
# The validation needs the definitions of the provider.
cat >"$work/provider.yaml" <<YAML
apiVersion: pkg.crossplane.io/v1
kind: Provider
metadata: {name: provider-kubernetes}
spec: {package: "xpkg.crossplane.io/crossplane-contrib/provider-kubernetes:v1.3.1"}
YAML

# Standard output gets only the objects.
kubectl-chroma lint "$@" >&2
kubectl-chroma render "$@" --for-crossplane "$work/cases" >"$work/folders"
while IFS= read -r folder; do
  echo "== ${folder##*/}" >&2
  crossplane composition render "$folder/xr.yaml" "$folder/composition.yaml" "$work/function.yaml" \
    --xrd "$folder/definition.yaml" --observed-resources "$folder/observed.yaml" --required-resources "$folder/required.yaml" \
    "${flags[@]}" >"$work/rendered.yaml" </dev/null
  cat "$work/rendered.yaml"
  crossplane resource validate "$folder/definition.yaml,$work/provider.yaml" "$work/rendered.yaml" \
    --cache-dir "$PWD/.chroma/cache" --skip-success-results >&2 </dev/null
done <"$work/folders"
