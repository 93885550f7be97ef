# shellcheck shell=bash
# A machine to install on, for a shell in namespaces of its own: what is written to the system's
# folders ends with the shell. systemd is played by a function that runs the unit's command line.
(($$ == 1)) || { echo "machine.sh needs namespaces of its own" >&2; exit 1; }

layers=$(mktemp -d -p "$PWD")
mount -t tmpfs tmpfs "$layers"
for folder in etc usr var; do
    mkdir "$layers/$folder" "$layers/$folder.work"
    mount -t overlay overlay \
        -o "lowerdir=/$folder,upperdir=$layers/$folder,workdir=$layers/$folder.work" "/$folder"
done
mount -t tmpfs tmpfs /run
ip link set lo up
echo "127.0.0.1 localhost $HOSTNAME" >/etc/hosts
printf '10.0.0.%s\n' '1 lock1.example.org' '2 lock2.example.org' '3 lock3.example.org' >>/etc/hosts
# shellcheck source=distribution/src/test/resources/stranger.sh
. "${BASH_SOURCE[0]%/*}/stranger.sh"

# Gives this machine the addresses of all three hosts, and puts the stranger on another machine.
connect_stranger() {
    stranger_network=elsewhere
    ip netns add $stranger_network
    ip link add eth0 type veth peer name eth0 netns $stranger_network
    for n in 1 2 3; do
        ip address add 10.0.0.$n/24 dev eth0
    done
    ip link set eth0 up
    ip -n $stranger_network address add 10.0.0.100/24 dev eth0
    ip -n $stranger_network link set eth0 up
    ip -n $stranger_network link set lo up
}

# Usage: crash PID...
crash() {
    local pid
    kill -9 "$@"
    for pid; do
        timeout 60 tail --pid "$pid" -s 0.1 -f /dev/null
    done
}

unit_value() {
    grep -hs "^$1=" {/etc,/usr/lib}/systemd/system/raft-lock.service | sed "s/^$1=-\?//" || true
}

# Usage: in_unit_mounts STATE_DIRECTORY COMMAND... Does what ProtectSystem=strict and
# PrivateTmp do on a machine with one partition and a noexec /tmp.
in_unit_mounts() {
    local mount
    mount --bind "$1" "$1"
    for mount in / /etc /usr /var /run; do
        mount -o remount,bind,ro "$mount"
    done
    mount -t tmpfs -o noexec tmpfs /tmp
    exec "${@:2}"
}
export -f in_unit_mounts

# Runs ExecStart, or the command line that unit_command names.
# Usage: run_unit [VARIABLE=VALUE]...
run_unit() (
    user=$(unit_value User)
    state=/var/lib/$(unit_value StateDirectory)
    echo $BASHPID >/run/"${node:-unit}".pid
    install -d -o "$user" "$state"
    umask "$(unit_value UMask)"
    cd /
    [[ $(unit_value ProtectSystem) == strict && $(unit_value PrivateTmp) == yes ]] || exit 99
    # shellcheck disable=SC2046 # split on purpose
    exec unshare --mount bash -ec 'in_unit_mounts "$@"' - "$state" \
        setpriv --reuid "$user" --regid "$user" --init-groups --no-new-privs --bounding-set -all \
        env -i PATH=/usr/bin:/bin JAVA_HOME="$JAVA_HOME" $(unit_value Environment) \
        $(grep -v '^#' "$(unit_value EnvironmentFile)") "$@" $(unit_value "${unit_command:-ExecStart}")
)

# Prints the variables that keep a node to its own address, as if it had a machine to itself.
addresses_of() {
    printf "RAFT_LOCK_%s_ADDRESS=10.0.0.$1:%s\n" RAFT 7101 CLIENT 7401 ADMIN 7501 API 7601
}

# Starts the unit here, and on the two other machines, whose files "init" has written to prod.
systemctl() {
    [[ $* == "enable --now raft-lock" ]]
    command systemctl --root / enable raft-lock
    addresses_of 1 >>/etc/default/raft-lock
    for n in 2 3; do
        install -m 640 -g raft-lock prod/nodes/lock$n.example.org/tls/n$n.* /etc/raft-lock/tls
        mv prod/nodes/lock$n.example.org/data /var/lib/raft-lock/n$n
        chown -R raft-lock: /var/lib/raft-lock/n$n
    done
    start_units
}

# Each node has its log and its process id in /run.
start_units() {
    rm -f /run/n?.log
    node=n1 run_unit > >(tee /run/n1.log) 2>&1 &
    for n in 2 3; do
        # shellcheck disable=SC2046
        node=n$n run_unit RAFT_LOCK_NODE_ID=n$n RAFT_LOCK_DATA_DIR=/var/lib/raft-lock/n$n $(addresses_of $n) \
            RAFT_LOCK_TLS_CERTIFICATE=/etc/raft-lock/tls/n$n.pem RAFT_LOCK_TLS_KEY=/etc/raft-lock/tls/n$n.key \
            > >(tee /run/n$n.log) 2>&1 &
    done
}
