# shellcheck shell=bash
# Three empty machines on a network, for a shell that has sourced machine.sh. Each is a network
# namespace and a home directory, which ssh and scp reach as a user who is not root.
ip link add switch type bridge
ip address add 10.0.0.100/24 dev switch
ip link set switch up
for n in 1 2 3; do
    machine=lock$n.example.org
    ip netns add $machine
    ip link add port$n type veth peer name eth0 netns $machine
    ip link set port$n master switch up
    ip -n $machine address add 10.0.0.$n/24 dev eth0
    ip -n $machine link set eth0 up
    ip -n $machine link set lo up
    install -d -o 65534 /run/home/$machine
done

# Usage: ssh [-n] HOST COMMAND
ssh() (
    [[ $1 != -n ]] || shift
    cd "/run/home/$1" &&
        ip netns exec "$1" setpriv --reuid 65534 --regid 65534 --clear-groups \
            env -u RAFT_LOCK_CONFIG HOME="$PWD" PATH="$JAVA_HOME/bin:/usr/bin:/bin" sh -c "$2"
)

# Usage: scp -qrp FOLDER HOST:[PATH]
scp() {
    [[ $1 == -qrp ]]
    cp -rp "$2" "/run/home/${3%%:*}/${3#*:}"
    chown -R 65534 "/run/home/${3%%:*}"
}
