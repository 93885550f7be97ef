# shellcheck shell=bash
# What a caller gets who trusts the cluster's CA, but has no credentials. The tests' locks are named orders/...

# Runs a command without the operator's configuration, in the network namespace $stranger_network if that is set.
as_stranger() {
    ${stranger_network:+ip netns exec "$stranger_network"} env -u RAFT_LOCK_CONFIG RAFT_LOCK_CONFIG_DIR=/nonexistent "$@"
}

# Usage: assert_closed HOST CA [CURL_OPTION...] The node serves, but gives out no lock and no lock's name.
assert_closed() {
    local host=$1 ca=$2 curl=(curl -sS --max-time 60 --cacert "$2" "${@:3}") command path answer
    for command in 'run orders/1 -- true' locks; do
        # On a busy machine, new nodes may have no leader to refuse the command.
        for _ in 1 2 3 4; do
            # shellcheck disable=SC2086 # split on purpose
            answer=$(as_stranger RAFT_LOCK_ENDPOINTS="$host:7401" RAFT_LOCK_CA="$ca" raft-lock $command 2>&1) && return 1
            grep -qE 'there is no leader|has not answered' <<<"$answer" || break
        done
        grep -E 'authentication|users add' <<<"$answer"
    done
    as_stranger "${curl[@]}" -w ' %{http_code}' -H 'Content-Type: application/json' -d '{}' \
        "https://$host:7601/v1/open-session" | grep -E ' 40[13]$'
    for path in locks 'lock?name=orders/42' sessions graph history top; do
        as_stranger "${curl[@]}" -w ' %{http_code}' "https://$host:7601/v1/$path" | grep -E ' 40[13]$'
    done
    for path in 7501/health 7501/metrics 7601/v1/cluster 7601/v1/activity; do
        answer=$(as_stranger "${curl[@]}" "https://$host:$path")
        [[ $answer != *orders/* ]]
    done
}

# Usage: assert_waiting HOST CA LOG... The nodes of these logs have no data, and start no cluster.
assert_waiting() {
    local log
    for log in "${@:3}"; do
        # shellcheck disable=SC2016 # for the inner shell
        timeout 120 sh -c 'until grep "finds no member of its cluster" "$0"; do sleep 0.2; done' "$log"
    done
    as_stranger curl -sS --max-time 60 --cacert "$2" -w ' %{http_code}' "https://$1:7501/health" | grep ' 503$'
}

# Usage: assert_needs_tls COMMAND... The node refuses to start, and names both ways out.
assert_needs_tls() {
    local answer code=0
    answer=$("$@" 2>&1) || code=$?
    [[ $code == 2 && $answer == *tls* && $answer == *insecure* ]]
}
