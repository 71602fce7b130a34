#!/usr/bin/env bash
# run.sh COMMAND...: runs cluster tests. If timeouts are their only fault, it repeats the tests that timed out, once.
set -euo pipefail

list=$(mktemp)
trap 'rm -f "$list"' EXIT
E2E_TIMEOUTS=$list "$@"
[ -s "$list" ] || exit 0

tests=$(sort -u "$list" | paste -s -d ' ' -)
echo "Second attempt after a timeout: $tests"
[ "$tests" = all ] || set -- "$@" "E2E_CI=$tests"
E2E_TIMEOUTS='' "$@"
