#!/bin/sh
# Works under a lock. Needs curl 7.82 and jq.
#
#     RAFT_LOCK_URL=http://127.0.0.1:7601 ./lock.sh nightly-report
#
# For a secure cluster, use an https URL, and set RAFT_LOCK_CA, RAFT_LOCK_USER and RAFT_LOCK_SECRET_FILE.
set -eu
url=${RAFT_LOCK_URL:-http://127.0.0.1:7601}
name=$(jq -n --arg name "${1:?name a lock}" '$name')

fail() {
    echo "$1" >&2
    exit 1
}

login=
if [ -n "${RAFT_LOCK_USER-}" ] && [ -n "${RAFT_LOCK_SECRET_FILE-}" ]; then
    secret=$(cat -- "$RAFT_LOCK_SECRET_FILE" 2>/dev/null) || fail "RAFT_LOCK_SECRET_FILE must name a readable file"
    login=$RAFT_LOCK_USER:$(printf %s "$secret" | tr -d '\r\n')
elif [ -n "${RAFT_LOCK_USER-}${RAFT_LOCK_SECRET_FILE-}" ]; then
    fail "set both RAFT_LOCK_USER and RAFT_LOCK_SECRET_FILE"
fi

# Prints an option for curl, unless its value is empty. As arguments, secrets would show in the process list.
option() {
    [ -z "$2" ] || printf '%s = "%s"\n' "$1" "$(printf %s "$2" | sed 's/[\\"]/\\&/g')"
}

send() {
    {
        option url "$url/v1/$1"
        option json "$2"
        option user "$login"
        option cacert "${RAFT_LOCK_CA-}"
    } | curl -sS --globoff --max-time 30 -w '%{http_code}' --config -
}

# Prints the answer, or fails with the cluster's message: with 2 if the hold or session has ended. Repeats what is not settled.
post() {
    for _ in 1 2 3 4 5; do
        reply=$(send "$1" "$2") || reply=000
        case $reply in
            *200) printf %s "${reply%???}" && return ;;
            *4??) break ;;
        esac
        sleep 1
    done
    printf %s "${reply%???}" | jq -r .message >&2
    case $reply in
        *NOT_HOLDER*409 | *410) return 2 ;;
        *) return 1 ;;
    esac
}

# Prints the time in seconds. Linux's uptime cannot be set, and counts the machine's sleep.
now() {
    cut -d . -f 1 /proc/uptime 2>/dev/null || date +%s
}

# Counted from the sending of the last keep-alive, with a margin for rounding and clock drift.
is_lease_live() {
    [ $(($(now) - renewed)) -lt 29 ]
}

opened=$(post open-session '{"client": "lock.sh", "ttlMillis": 30000}')
session=$(printf %s "$opened" | jq .session)
trap 'post close-session "{\"session\": $session}" >/dev/null 2>&1 || true' EXIT
trap 'exit 1' INT TERM

grant=$(post acquire "{\"session\": $session, \"requestId\": 1, \"name\": $name, \"waitMillis\": 20000}")
hold=$(printf %s "$grant" | jq .hold)
token=$(printf %s "$grant" | jq -r .token)

# Each step has to be shorter than the TTL.
for step in 1 2 3; do
    renewed=$(now)
    alive=$(post keep-alive "{\"session\": $session, \"holds\": [$hold]}")
    if [ "$(printf %s "$alive" | jq '.held[0].recalled')" != false ]; then
        fail "the lock is lost"
    fi
    echo "step $step with token $token"
    sleep 0.2
done

is_lease_live || fail "the lock is lost"
status=0
post release "{\"session\": $session, \"requestId\": 2, \"hold\": $hold}" >/dev/null 2>&1 || status=$?
# After the lease, a refusal may only mean that the release came late. If no node answers, the session expires.
if [ "$status" = 2 ] && is_lease_live; then
    fail "the lock is lost"
fi
