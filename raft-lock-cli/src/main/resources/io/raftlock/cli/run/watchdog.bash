# Ends the processes of a job before its lease does. See Watchdog.java for the orders that it reads.
# Builtins only: a machine that cannot fork must not keep the job alive.
trap '' HUP INT TERM PIPE

# Sets $now, in hundredths of a second since boot.
read_clock() {
    read -r now _ </proc/uptime
    now=$((10#${now/./}))
}

# Sets $state, $group and $session. The name before them may have any character.
read_stat() {
    local stat=
    read -r -d '' stat <"$1"
    [[ $stat ]] || return
    set -- ${stat##*) }
    state=$1 group=$3 session=$4
    # The other threads of a process can outlive its first.
    [[ $state != Z ]] || ((${18} > 1))
}

# Signals each process group of the job once. Fails if no process is left.
signal() {
    local file signalled=" $job " left=0
    kill -s "$1" -- "-$job"
    for file in /proc/[0-9]*/stat; do
        read_stat "$file" && ((session == job)) || continue
        left=1
        if [[ $signalled != *" $group "* ]]; then
            kill -s "$1" -- "-$group"
            signalled+="$group "
        fi
    done
    ((left))
}

terminate() {
    ((terminated)) && return
    terminated=1
    signal TERM
    signal CONT
}

finish() {
    local round
    for ((round = 0; round < 100; round++)); do
        signal KILL || break
    done
    exit 0
}

expire() {
    ((expired)) || echo expired
    expired=1
}

check_deadlines() {
    read_clock
    ((now >= term_at)) && expire
    ((now >= kill_at)) && finish
    ((expired)) && terminate
}

# A timed read of this empty pipe is a sleep. One of the orders could time out within a line.
exec 3<> <(:) || exit 1
# The gate, which the job opens through /proc.
exec 4<> <(:) || exit 1
echo ready
read -r job term_at kill_at || exit 0
terminated=0 expired=0

# The job may run its command once it has its own session, and only while the lease lasts.
while read_stat "/proc/$job/stat"; do
    read_clock
    if ((now >= term_at)); then
        expire
        kill -s KILL "$job"
        finish
    elif ((session == job)); then
        echo >&4
        break
    fi
    read -r -t 0.002 -u 3
done

while true; do
    check_deadlines
    if ! read -r -t 0; then
        read -r -t 0.02 -u 3
        continue
    fi
    read -r order first second || break
    case $order in
    deadlines)
        ((expired && second > kill_at)) || term_at=$first kill_at=$second
        ;;
    signal) signal "$first" ;;
    terminate) terminate ;;
    kill) finish ;;
    esac
done

# Nobody renews the lease any more.
terminate
while signal 0; do
    check_deadlines
    read -r -t 0.05 -u 3
done
finish
