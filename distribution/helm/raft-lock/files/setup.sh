# shellcheck shell=bash
cli() { raft-lock "$1" "$2" ${CA:+--ca "$CA"} "${@:3}"; }

await_leader() { cli status --wait=5m; }

# Usage: set_members NAME COUNT. Pods 0 to 2 are always members.
set_members() {
    local members id
    members=$(cli members list)
    for id in "$1-3" "$1-4"; do
        if (($2 == 5)); then
            grep -q "^$id .* VOTER" <<<"$members" ||
                cli members add "$id" --raft "$id.$DOMAIN:7101" --client "$id.$DOMAIN:7401"
        elif grep -q "^$id " <<<"$members"; then
            cli members remove "$id"
        fi
    done
}

# Usage: add_user NAME [OPTION...]
add_user() {
    local users
    users=$(cli users list)
    cut -d ' ' -f 1 <<<"$users" | tail -n +2 | grep -qxF "$1" || cli users add "$@"
}
