#!/usr/bin/env bash
# check-chroma.sh FOLDER: renders, validates and lints each Chroma and ValdOperatorRelease in FOLDER, one in each file.
# Set CHROMA_COMMIT to the commit that you have installed. The script needs Go and git, and builds the function and Crossplane.
# The first run takes some minutes. Later ones take seconds if you keep ~/.cache/go-build, ~/go/pkg/mod and .chroma.
set -euo pipefail

commit=${CHROMA_COMMIT:-main}
sources=${CHROMA_SOURCES:-$PWD/.chroma/$commit}
bin=$sources/.cache/bin
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; rm -rf "$work"' EXIT

if [ ! -d "$sources" ]; then
  git clone --quiet --filter=blob:none https://github.com/function-chroma/function-chroma "$sources"
  git -C "$sources" checkout --quiet "$commit"
fi
(
  cd "$sources"
  test/support/tools/build.sh "$bin" crossplane crossplane-core
  go build -o "$bin/function" ./function
  go build -o "$bin/kubectl-chroma" ./plugin
)

# Crossplane calls this local function instead of starting a container.
port=${FUNCTION_PORT:-9443}
"$bin/function" --insecure --address "127.0.0.1:$port" --metrics-address '' --checks Disabled 2>"$work/function.log" &
for _ in {1..50}; do grep -q '"Serving"' "$work/function.log" && break || sleep 0.1; done
cat >"$work/functions.yaml" <<YAML
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: function-chroma
  annotations:
    render.crossplane.io/runtime: Development
    render.crossplane.io/runtime-development-target: 127.0.0.1:$port
YAML

# The definitions for the validation: those of this project and of the provider.
mkdir "$work/extensions"
for kind in chroma vald; do cp "$sources/apis/$kind/definition.yaml" "$work/extensions/$kind.yaml"; done
cat >"$work/extensions/provider.yaml" <<YAML
apiVersion: pkg.crossplane.io/v1
kind: Provider
metadata:
  name: provider-kubernetes
spec:
  package: xpkg.crossplane.io/crossplane-contrib/provider-kubernetes:v1.3.1
YAML

failed=0
for file in "$1"/*.yaml; do
  case $(sed -n 's/^kind: *//p' "$file") in
    Chroma) api=$sources/apis/chroma ;;
    ValdOperatorRelease) api=$sources/apis/vald ;;
    *) continue ;;
  esac
  echo "== $file"
  "$bin/crossplane" composition render "$file" "$api/composition.yaml" "$work/functions.yaml" \
    --crossplane-binary "$bin/crossplane-core" --xrd "$api/definition.yaml" --include-full-xr >"$work/rendered.yaml" &&
    cat "$work/rendered.yaml" &&
    "$bin/crossplane" resource validate "$work/extensions" "$work/rendered.yaml" --cache-dir "$PWD/.chroma/cache" &&
    "$bin/kubectl-chroma" lint -f "$file" || failed=1
done
exit $failed
