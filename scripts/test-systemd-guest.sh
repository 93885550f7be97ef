# shellcheck shell=bash
# The checks of test-systemd. They run as root in its virtual machine, at each boot.
set -Eeuo pipefail
if ! grep -q '/checks\.service$' /proc/self/cgroup; then
    echo "This script runs only in a virtual machine: use scripts/test-systemd." >&2
    exit 2
fi
export DEBIAN_FRONTEND=noninteractive SYSTEMD_PAGER=
# Emulation is slow.
patience_seconds=600
quick_start='-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=10 -Xverify:none'

failed() {
    echo "FAILED at lines ${BASH_LINENO[*]}: $1" >&2
    journalctl --lines 60 --unit raft-lock --unit 'scheduler*' >&2
    systemctl poweroff --force --force
}
trap 'failed "$BASH_COMMAND"' ERR

passed() {
    echo "ok: $* ($SECONDS s)"
    SECONDS=0
}

await() {
    local end=$((SECONDS + patience_seconds))
    until "$@"; do
        ((SECONDS < end)) || failed "timed out waiting for: $*"
        sleep 3
    done
}

property() {
    systemctl show --value --property "$2" "$1"
}

# Prints the response to a request. Each command would start a JVM, which takes far longer.
http() {
    local method=$1 path=$2 body=${3-}
    {
        printf '%s\r\n' "$method /v1/$path HTTP/1.1" 'Host: 127.0.0.1:7601' 'Connection: close' \
            'Content-Type: application/json' "Content-Length: ${#body}" '' >&3
        printf %s "$body" >&3
        timeout 60 cat <&3
    } 2>/dev/null 3<>/dev/tcp/127.0.0.1/7601 || true
}

# Prints a string field of the JSON on its input, or fails.
field() {
    grep -oP "\"$1\": *\"\\K[^\"]+"
}

is_serving() {
    [[ $(property raft-lock ActiveState) == activ* ]] || failed "the node has stopped"
    [[ $(http GET locks) == 'HTTP/1.1 200'* ]]
}

# Checks that all earlier locks are still held, and that a new one gets a higher token.
check_locks() {
    local locks session token last=0
    await is_serving
    locks=$(http GET locks)
    while read -r token; do
        [[ $locks == *"\"$token\""* ]] || failed "the lock with token $token is gone: $locks"
        last=$token
    done <tokens
    session=$(http POST open-session '{"ttlMillis": 3600000}' | field session)
    token=$(http POST acquire "{\"session\": \"$session\", \"requestId\": 1, \"name\": \"after-$last\"}" | field token)
    ((token > last))
    echo "$token" >>tokens
}

install_package() {
    apt-get install -y -o Dpkg::Options::=--force-confold "./$1" >apt.log 2>&1 || failed "$(cat apt.log)"
    [[ $(dpkg-query --show raft-lock) == "$(dpkg-deb --show "$1")" ]]
}

start_new_cluster() {
    cat >>/etc/raft-lock/node.yaml <<'YAML'
node-id: n1
admin-secret: "only-for-this-virtual-machine"
members:
  - {id: n1, raft: "127.0.0.1:7101", client: "127.0.0.1:7401"}
YAML
    systemctl --quiet enable --now raft-lock
    : >tokens
    check_locks
    echo 'bootstrap: false' >>/etc/raft-lock/node.yaml
}

check_upgrade() {
    local pid drop_ins=/run/systemd/system/raft-lock.service.d
    dpkg --compare-versions "$(dpkg-deb --field old.deb Version)" lt "$(dpkg-deb --field new.deb Version)"
    # Under ProtectSystem=strict, version 0.2.0 takes a data directory on the root partition for read-only.
    mkdir "$drop_ins"
    printf '[Service]\nProtectSystem=full\n' >"$drop_ins/old.conf"
    install_package old.deb
    start_new_cluster
    pid=$(property raft-lock MainPID)
    rm -r "$drop_ins"
    install_package new.deb
    check_locks
    [[ $(property raft-lock MainPID) == "$pid" ]]
    systemctl restart raft-lock
    [[ -z $(property raft-lock DropInPaths) ]]
    check_locks
    passed "upgrade, with tokens $(xargs <tokens)"
}

check_purge() {
    dpkg --purge raft-lock >/dev/null
    [[ $(property raft-lock MainPID) == 0 && -d /var/lib/raft-lock/data ]]
    rm -r /var/lib/raft-lock
    userdel raft-lock
    passed "purge"
}

check_node() {
    local pid
    install_package new.deb
    start_new_cluster
    [[ -z $(property raft-lock DropInPaths) && $(stat -c %m /var/lib/raft-lock) == / ]]
    passed "install, start and lock"

    pid=$(property raft-lock MainPID)
    systemctl reload raft-lock
    kill -HUP "$pid"
    # Time for a node that dies of the signal to do so.
    sleep 5
    check_locks
    [[ $(property raft-lock MainPID) == "$pid" ]]
    passed "reload and SIGHUP"

    kill -9 "$pid"
    await test ! -d "/proc/$pid"
    check_locks
    [[ $(property raft-lock NRestarts) == 1 ]]
    passed "kill -9"
}

# The program dies of SIGTERM at once. Its child keeps shutting down while the file "busy" exists.
install_scheduler() {
    local units=/etc/systemd/system
    useradd --system scheduler
    install -o scheduler /dev/null events
    install /dev/stdin /usr/local/bin/scheduler <<'PROGRAM'
#!/bin/sh
perl -e '$| = 1; $SIG{TERM} = sub { print "term\n"; $stop = 1 }; print "start\n";
    sleep 1 until $stop; sleep 1 while -e "/srv/busy"; print "end\n"' >>/srv/events &
wait
PROGRAM
    sed 's/ENDPOINTS=.*/ENDPOINTS=127.0.0.1:7401/' scheduler.service >$units/scheduler.service
    sed /^KillMode=/d $units/scheduler.service >$units/scheduler-default.service
    sed '/^User=/d; s/ -- / -- systemd-run --scope /' $units/scheduler-default.service >$units/scheduler-scope.service
    systemctl daemon-reload
}

has_events() {
    [[ $(xargs <events) == "$1" ]]
}

has_stopped() {
    [[ $(property "$1" ActiveState) != deactivating ]]
}

# One unit at a time: a standby beside it can starve the emulated processor until leases expire.
check_stop() {
    local unit=$1
    : >events
    touch busy
    systemctl start "$unit"
    await has_events start
    systemctl stop --no-block "$unit"
    await grep -q term events
    # Longer than the child would get without a request to stop.
    sleep 10
    [[ $(http GET 'lock?name=scheduler' | field state) == held* ]]
    rm busy
    await has_stopped "$unit"
    has_events 'start term end' || failed "$(xargs <events)"
    [[ $(property "$unit" Result) == success && $(http GET 'lock?name=scheduler' | field state) == free ]]
    passed "singleton service, $2"
}

if [[ ! -f rebooted ]]; then
    echo "DefaultEnvironment=\"RAFT_LOCK_JAVA_OPTS=$quick_start\"" >>/etc/systemd/system.conf
    check_upgrade
    check_purge
    check_node
    touch rebooted
    systemctl reboot
else
    await systemctl --quiet is-active raft-lock
    check_locks
    passed "reboot, with tokens $(xargs <tokens)"
    install_scheduler
    check_stop scheduler "as documented"
    check_stop scheduler-default "with the default KillMode"
    check_stop scheduler-scope "with a program in another control group"
    echo "All checks passed."
    systemctl poweroff
fi
