#!/usr/bin/env bash
# Uses a cluster as scripts with curl do, by the JSON API. Its arguments are the addresses of the
# members; what it prints is read by ../client-program.ts.
set -uo pipefail

# A busy machine answers late, not wrongly.
hangs_after_s=600
members=("$@")
scheme=http options=(--silent --show-error --write-out '\n%{http_code}')
if [ -n "${ETCDCTL_CACERT:-}" ]; then
  scheme=https
  options+=(--cacert "$ETCDCTL_CACERT")
fi
if [ -n "${ETCDCTL_CERT:-}" ]; then
  options+=(--cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY")
fi

# ask PATH [BODY]: prints the answer of the first member that has one. An election gives errors of
# 5xx, and a killed member none. If a kill cuts a response off, curl fails but prints its status.
ask() {
  local at=0 answer end=$((SECONDS + hangs_after_s))
  while [ $SECONDS -lt $end ]; do
    if answer=$(curl "${options[@]}" ${2:+--data "$2"} "$scheme://${members[at]}$1" 2>&1) &&
      [[ ${answer##*$'\n'} == [1-4]?? ]]; then
      printf '%s' "${answer%$'\n'*}"
      return
    fi
    at=$(((at + 1) % ${#members[@]}))
    sleep 0.02
  done
  printf 'no answer; the last error: %s' "$answer"
}

# report CALL FOUND WANTED: WANTED is a pattern.
report() {
  if [[ $2 == $3 ]]; then
    printf 'passed\t%s\n' "$1"
  else
    printf 'failed\t%s\tfound %s, wanted %s\n' "$1" "${2//[$'\t\n']/ }" "$3"
  fi
}

report "health" "$(ask /health)" '{"health":"true","reason":""}'
key=$(printf greeting | base64) value=$(printf hello | base64)
report "put" "$(ask /v3/kv/put "{\"key\":\"$key\",\"value\":\"$value\"}")" '{"header":*}'
report "range" "$(ask /v3/kv/range "{\"key\":\"$key\"}")" "*\"value\":\"$value\"*\"count\":\"1\"}"

echo "kill members"
number=0
while true; do
  number=$((number + 1)) value=$(printf %d "$number" | base64)
  ask /v3/kv/put "{\"key\":\"$key\",\"value\":\"$value\"}" >/dev/null
  found=$(ask /v3/kv/range "{\"key\":\"$key\"}")
  wanted="*\"value\":\"$value\"*"
  # Input comes when all members are back.
  if read -r -t 0 || [[ $found != $wanted ]]; then
    break
  fi
done
report "every put read back, members killed meanwhile" "$found" "$wanted"
read -r
