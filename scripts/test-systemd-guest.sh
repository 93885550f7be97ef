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
data=/var/lib/raft-lock/data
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
request() {
    local port=$1 method=$2 path=$3 body=${4-}
    {
        printf '%s\r\n' "$method $path HTTP/1.1" "Host: 127.0.0.1:$port" 'Connection: close' \
            'Content-Type: application/json' "Content-Length: ${#body}" '' >&3
        printf %s "$body" >&3
        timeout 60 cat <&3
    } 2>/dev/null 3<>"/dev/tcp/127.0.0.1/$port" || true
}

http() {
    request 7601 "$1" "/v1/$2" "${3-}"
}

has_health() {
    [[ $(request 7501 GET /health) == "HTTP/1.1 $1"* ]]
}

# Makes has_logged ignore the lines so far.
mark_journal() {
    journalctl --sync
    # After a cursor of another unit, journalctl would skip this unit's first line.
    cursor=$(journalctl --unit raft-lock --lines 1 --output cat --show-cursor | sed -n 's/^-- cursor: //p')
}

# Usage: has_logged PATTERN [TIMES]
has_logged() {
    (($(journalctl --unit raft-lock --after-cursor "$cursor" --output cat | grep -cE -- "$1" || true) >= ${2-1}))
}

# Prints a string field of the JSON on its input, or fails.
field() {
    grep -oP "\"$1\": *\"\\K[^\"]+"
}

is_serving() {
    [[ $(property raft-lock ActiveState) == @(active|*activating) ]] || failed "the node has stopped"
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

kill_node() {
    local pid
    pid=$(property raft-lock MainPID)
    ((pid > 0))
    kill -9 "$pid"
    await test ! -d "/proc/$pid"
}

is_between_starts() {
    [[ $(property raft-lock SubState) == auto-restart ]]
}

install_package() {
    apt-get install -y -o Dpkg::Options::=--force-confold "./$1" >apt.log 2>&1 || failed "$(cat apt.log)"
    [[ $(dpkg-query --show raft-lock) == "$(dpkg-deb --show "$1")" ]]
}

add_required_keys() {
    cat >>/etc/raft-lock/node.yaml <<'YAML'
node-id: n1
admin-secret: "only-for-this-virtual-machine"
members:
  - {id: n1, raft: "127.0.0.1:7101", client: "127.0.0.1:7401"}
YAML
}

start_node() {
    systemctl --quiet enable --now raft-lock
    : >tokens
    check_locks
}

allow_strangers() {
    echo 'insecure: true' >>/etc/raft-lock/node.yaml
}

bootstrap() {
    RAFT_LOCK_CACHE_DIR=none raft-lock bootstrap --config /etc/raft-lock/node.yaml >/dev/null
}

start_new_cluster() {
    add_required_keys
    allow_strangers
    bootstrap
    start_node
}

check_upgrade() {
    local pid drop_ins=/run/systemd/system/raft-lock.service.d
    dpkg --compare-versions "$(dpkg-deb --field old.deb Version)" lt "$(dpkg-deb --field new.deb Version)"
    # Under ProtectSystem=strict, version 0.2.0 takes a data directory on the root partition for read-only.
    mkdir "$drop_ins"
    printf '[Service]\nProtectSystem=full\n' >"$drop_ins/old.conf"
    install_package old.deb
    add_required_keys
    start_node
    pid=$(property raft-lock MainPID)
    rm -r "$drop_ins"
    install_package new.deb
    grep -q insecure apt.log
    grep -q 'DO NOT RESTART' apt.log
    check_locks
    [[ $(property raft-lock MainPID) == "$pid" ]]
    allow_strangers
    systemctl restart raft-lock
    [[ -z $(property raft-lock DropInPaths) ]]
    check_locks
    passed "upgrade, with tokens $(xargs <tokens)"
}

check_purge() {
    echo 'port: 1' >>/etc/raft-lock/node.yaml
    kill_node
    await is_between_starts
    dpkg --purge raft-lock >/dev/null
    [[ $(property raft-lock ActiveState) != activ* && -d $data ]]
    rm -r /var/lib/raft-lock
    userdel raft-lock
    passed "purge of a node that keeps failing"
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

    kill_node
    check_locks
    [[ $(property raft-lock NRestarts) == 1 ]]
    passed "kill -9"
}

# Usage: check_healing MESSAGE COMMAND... The node must exit with code 2 and the message, and serve again
# once the command has removed the cause.
check_healing() {
    await has_logged 'status=2/'
    await has_logged "$1"
    "${@:2}"
    check_locks
}

# Restarts the node with this line as its environment file.
restart_with() {
    echo "$1" >/etc/default/raft-lock
    mark_journal
    systemctl restart raft-lock
}

assign_address() {
    printf '[Match]\nName=lo\n[Network]\nAddress=%s/32\nKeepConfiguration=yes\n' "$1" >/etc/systemd/network/lo.network
    systemctl start systemd-networkd
}

add_host() {
    echo "$*" >>/etc/hosts
}

check_temporary_causes() {
    restart_with RAFT_LOCK_CLIENT_ADDRESS=10.77.0.1:7401
    check_healing 'this machine does not have that address' assign_address 10.77.0.1
    passed "late address"

    restart_with RAFT_LOCK_CLIENT_ADDRESS=late.example:7401
    check_healing 'late.example does not resolve' add_host 127.0.0.1 late.example
    passed "late name"

    # The file system reserves some blocks for root, so the journal and these checks keep working.
    fallocate --length $(($(df --block-size 1 --output=avail / | tail -n 1) + (64 << 20))) filler
    restart_with ''
    check_healing 'free up space' rm filler
    [[ -z $(find /tmp /var/tmp /var/lib/raft-lock -ignore_readdir_race -name 'raft-lock-scratch-*') ]]
    passed "full disk"
}

check_wrong_configuration() {
    echo 'port: 1' >>/etc/raft-lock/node.yaml
    restart_with ''
    check_healing 'node.yaml:[0-9]+: port: unknown key' sed -i /^port:/d /etc/raft-lock/node.yaml
    passed "wrong configuration"

    # Under emulation, only a JVM that does not start fails quickly enough to reach a start limit.
    rm -f /var/cache/raft-lock/*.jsa
    restart_with RAFT_LOCK_JAVA_OPTS=-XX:+NoSuchOption
    await has_logged 'Unrecognized VM option' 12
    # Each of these starts has begun to write a class-data archive, and was stopped.
    (($(find /var/cache/raft-lock -ignore_readdir_race -mindepth 1 -maxdepth 1 | wc -l) <= 3)) || failed "$(ls /var/cache/raft-lock)"
    : >/etc/default/raft-lock
    check_locks
    passed "twelve failed starts in a row"
}

check_deleted_log_file() {
    local pid
    check_locks
    pid=$(property raft-lock MainPID)
    mark_journal
    rm "$data"/log/*.log
    await has_logged 'WARN.*write-ahead'
    check_locks
    has_health 200
    [[ $(property raft-lock MainPID) == "$pid" ]]
    kill_node
    check_locks
    passed "deleted write-ahead file"
}

# The node has no data, and must wait for some.
check_no_bootstrap() {
    await has_logged 'and finds no member of its cluster' 2
    has_health 503
    [[ ! -e $data/membership ]]
}

check_deleted_data() {
    local pid session code=0
    pid=$(property raft-lock MainPID)
    session=$(http POST open-session '{"ttlMillis": 3600000}' | field session)
    rm -r "$data"
    patience_seconds=20 await has_health 503
    [[ $(http POST acquire "{\"session\": \"$session\", \"requestId\": 1, \"name\": \"lost\"}") != *'"token"'* ]]
    RAFT_LOCK_CACHE_DIR=none raft-lock check n1 --timeout 60s >check.log 2>&1 || code=$?
    [[ $code == [16] ]] || failed "$(cat check.log)"
    RAFT_LOCK_CACHE_DIR=none raft-lock backup rescued.backup --timeout 60s >/dev/null
    [[ $(property raft-lock MainPID) == "$pid" ]]
    passed "deleted data directory: $(tail -n 1 check.log)"

    mark_journal
    kill_node
    check_no_bootstrap
    passed "no bootstrap after a crash without data"

    systemctl stop raft-lock
    mark_journal
    systemctl start raft-lock
    check_no_bootstrap
    bootstrap
    : >tokens
    check_locks
    passed "bootstrap only on request"
}

crc32c() {
    perl -0777 -ne '$crc = 0xffffffff;
        for (unpack "C*") { $crc ^= $_; $crc = ($crc >> 1) ^ ($crc & 1 ? 0x82f63b78 : 0) for 1 .. 8 }
        printf "%08x", $crc ^ 0xffffffff'
}

# A real removal would take a second node, which is too much for the emulated processor.
check_removed() {
    cp "$data/membership" membership
    sed -i '/^crc32c=/d; s/^state=.*/state=removed/' "$data/membership"
    sed -i "\$a crc32c=$(crc32c <"$data/membership")" "$data/membership"
    restart_with ''
    await systemctl --quiet is-failed raft-lock
    # Longer than RestartSec.
    sleep 10
    systemctl --quiet is-failed raft-lock
    [[ $(property raft-lock ExecMainStatus) == 7 && $(property raft-lock NRestarts) == 0 ]]
    has_logged 'was removed from its cluster'
    passed "a removed node stays down"
    cp membership "$data/membership"
    systemctl start raft-lock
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

# Usage: check_restarts GROUP...
check_restarts() {
    if [[ $* == *starts* ]]; then
        check_temporary_causes
        check_wrong_configuration
        check_removed
    fi
    if [[ $* == *data* ]]; then
        check_deleted_log_file
        check_deleted_data
    fi
}

if [[ ! -f rebooted ]]; then
    echo "DefaultEnvironment=\"RAFT_LOCK_JAVA_OPTS=$quick_start\"" >>/etc/systemd/system.conf
fi
if [[ -s only ]]; then
    install_package new.deb
    start_new_cluster
    passed "install"
    check_restarts "$(<only)"
elif [[ ! -f rebooted ]]; then
    check_upgrade
    check_purge
    check_node
    touch rebooted
    exec systemctl reboot
else
    await systemctl --quiet is-active raft-lock
    check_locks
    passed "reboot, with tokens $(xargs <tokens)"
    install_scheduler
    check_stop scheduler "as documented"
    check_stop scheduler-default "with the default KillMode"
    check_stop scheduler-scope "with a program in another control group"
    check_restarts starts data
fi
echo "All checks passed."
systemctl poweroff
