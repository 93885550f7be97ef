# shellcheck shell=bash
# The processes of "raft-lock run". A JVM cannot catch SIGQUIT, and its children get neither the caller's
# descriptors nor its signal mask. So this shell stays, and the JVM only decides: see Launcher.java.
#
#   front          the process that the caller knows. Reports signals to the JVM, and exits with its code
#   `- reaper      collects exit codes. The front cannot: bash may lose one that arrives with a signal
#      |- job      waits in a session of its own for the JVM's word, then becomes the command
#      |- witness  reports signals that were sent to every process, and so have reached the command
#      `- JVM      ignores signals, so that those for the whole process group count once
#
# The command gets the caller's environment, so no variable here has a name that the caller may export.

_rl_signals=(HUP INT QUIT ABRT USR1 USR2 ALRM TERM WINCH PWR)

# Reads how many of the arguments are the command, and its variables. Then waits at the watchdog's gate.
# A TMOUT of the caller would end these reads, and a multibyte locale could take a newline for part of a character.
# shellcheck disable=SC2016 # The job's shell expands them.
_rl_job='_rl_fd=$1
{ TMOUT=0 read -r _rl_count RAFT_LOCK_TOKEN _rl_gate &&
    TMOUT=0 LC_ALL=C IFS= read -r RAFT_LOCK_NAME; } <&"$_rl_fd" 2>/dev/null || exit
exec {_rl_fd}<&-
export RAFT_LOCK_TOKEN RAFT_LOCK_NAME
TMOUT=0 read -r _ <"$_rl_gate" && shift $(($# - _rl_count)) && exec -- "$@"'

# Runs until its input ends. It has its own session and name, so that a signal for the front's process group,
# or one from "pkill -f raft-lock" or "killall bash", does not look like one for every process.
# shellcheck disable=SC2016 # The witness's shell expands them.
_rl_witness='printf %s "$0" >/proc/self/comm
for signal; do trap "echo broadcast $signal" "$signal"; done
while TMOUT=0 read -r _ || (($? > 128)); do :; done'

# Makes a pipe, and sets the two variables to its ends for reading and for writing.
_rl_pipe() {
    local _rl_both _rl_read _rl_write
    exec {_rl_both}<> <(:) || return
    # shellcheck disable=SC2094 # It is a pipe.
    exec {_rl_read}<"/proc/self/fd/$_rl_both" {_rl_write}>"/proc/self/fd/$_rl_both" {_rl_both}>&- || return
    printf -v "$1" %s "$_rl_read"
    printf -v "$2" %s "$_rl_write"
}

# shellcheck disable=SC2154 # _rl_pipe sets them.
_rl_reaper() {
    local _rl_job_pid _rl_witness_pid _rl_jvm_pid _rl_code
    # Without "<&0" and "trap -", a background process reads /dev/null and ignores these two signals.
    (
        trap - INT QUIT
        exec {_rl_events_in}<&- {_rl_events}>&- {_rl_start}>&- {_rl_result}>&-
        exec setsid bash --norc -p -c "$_rl_job" raft-lock "$_rl_start_in" "$@"
    ) <&0 &
    _rl_job_pid=$!
    _rl_pipe _rl_alive_in _rl_alive || exit
    (
        trap - INT QUIT
        exec {_rl_events_in}<&- {_rl_start_in}<&- {_rl_start}>&- {_rl_result}>&- {_rl_alive}>&-
        # shellcheck disable=SC2016 # The witness's shell expands it.
        SCRIPT=$_rl_witness exec setsid bash --norc -p -c 'eval "$SCRIPT"' signal-witness "${_rl_signals[@]}"
    ) <&"$_rl_alive_in" 1>&"$_rl_events" 2>/dev/null &
    _rl_witness_pid=$!
    trap '' "${_rl_signals[@]}" PIPE
    (
        exec {_rl_events}>&- {_rl_start_in}<&- {_rl_result}>&- {_rl_alive_in}<&- {_rl_alive}>&-
        # These are meant for the command.
        unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS TMOUT
        _rl_launcher=$$,$_rl_job_pid,$_rl_events_in,$_rl_start
        start_java "$@"
    ) <&0 &
    _rl_jvm_pid=$!
    # The shell would report a command that a signal has ended.
    exec {_rl_events_in}<&- {_rl_start_in}<&- {_rl_start}>&- 2>/dev/null
    set +e
    wait "$_rl_job_pid"
    echo "exit $?" >&"$_rl_events"
    wait "$_rl_jvm_pid"
    _rl_code=$?
    exec {_rl_alive}>&-
    wait "$_rl_witness_pid"
    echo "$_rl_code" >&"$_rl_result"
}

# Runs start_java with the arguments, and exits with its code.
# shellcheck disable=SC2154 # _rl_pipe sets them.
run_in_front() {
    local _rl_signal _rl_reaper_pid _rl_code
    _rl_pipe _rl_events_in _rl_events && _rl_pipe _rl_start_in _rl_start &&
        _rl_pipe _rl_result_in _rl_result || exit 2
    # A signal that the caller ignores cannot be trapped, and stays ignored for the command.
    for _rl_signal in "${_rl_signals[@]}"; do
        # shellcheck disable=SC2064 # Expanded now on purpose.
        trap "_rl_got_$_rl_signal=true; echo 'signal $_rl_signal' >&$_rl_events" "$_rl_signal"
    done
    (
        exec {_rl_result_in}<&-
        _rl_reaper "$@"
    ) <&0 &
    _rl_reaper_pid=$!
    # The command is on its way, so a setting that the caller has exported may change now.
    set +e
    trap '' PIPE
    exec {_rl_events_in}<&- {_rl_start_in}<&- {_rl_start}>&- {_rl_result}>&- 2>/dev/null
    until read -r -t 0 -u "$_rl_result_in"; do
        wait "$_rl_reaper_pid"
    done
    trap '' "${_rl_signals[@]}"
    # Without a code, the reaper was killed.
    TMOUT=0 read -r -u "$_rl_result_in" _rl_code || _rl_code=137
    # A calling shell stops at Ctrl-C only if its child has died of that signal.
    if [[ $_rl_code == 130 && -n ${_rl_got_INT-} ]]; then
        trap - INT
        kill -s INT $$
    fi
    exit "$_rl_code"
}
