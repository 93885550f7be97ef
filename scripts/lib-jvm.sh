# shellcheck shell=bash
# shellcheck disable=SC2034 # It shares variables with raft-lock.
# Combines the user's JVM options with the launcher's defaults: see docs/operate/configuration.md#jvm-options.

# A command often runs in a node's environment. With these options, it would compete for the node's
# ports, log files and memory, or mix diagnostics into its output.
node_options='-Dcom\.sun\.management\..*|-(javaagent|agentlib|agentpath|Xrun|verbose|Xloggc).*'
node_options+='|-Xlog(:([^:]*(gc|safepoint|all)[^:]*)?(:.*)?)?'
node_options+='|-XX:\+?(PrintGC|StartFlightRecording|FlightRecorder|LogVMOutput|AlwaysPreTouch|UseLargePages).*'
node_options+='|-Xm[sn].*|-XX:(InitialHeapSize|MinHeapSize|InitialRAM[A-Za-z]*|NewSize)=.*'

# Adds an option to user_options, or the options of the file that it names.
add_user_option() {
    local option=$1 depth=$2 file='' prefix=''
    case $option in
    @*) file=${option#@} ;;
    -XX:VMOptionsFile=*) file=${option#*=} ;;
    -XX:Flags=*) file=${option#*=} prefix=-XX: ;;
    esac
    if [[ -f $file && -r $file ]] && ((depth < 2)); then
        add_quoted_options "$(<"$file")" $((depth + 1)) "$prefix"
    else
        user_options+=("$option")
    fi
}

# Adds the options in a text that may have quotes and comments, as the JVM's variables and files do.
add_quoted_options() {
    local text=$1 depth=$2 prefix=${3-} option
    local gap=$'^([[:space:]]+|#[^\n]*)' piece=$'^(([^[:space:]"\']+)|"([^"]*)"|\'([^\']*)\')'
    while [[ -n $text ]]; do
        if [[ $text =~ $gap ]]; then
            text=${text#"${BASH_REMATCH[0]}"}
            continue
        fi
        option=
        while [[ $text =~ $piece ]]; do
            option+=${BASH_REMATCH[2]}${BASH_REMATCH[3]}${BASH_REMATCH[4]}
            text=${text#"${BASH_REMATCH[0]}"}
        done
        # The JVM reports an unmatched quote.
        [[ -n $option ]] || return 0
        add_user_option "$prefix$option" "$depth"
    done
}

# Adds the options in one of our own variables, which are separated by spaces, to passed_options too.
add_passed_options() {
    local option
    set -f
    for option in $1; do
        passed_options+=("$option")
        add_user_option "$option" 0
    done
    set +f
}

# Sets user_options to all options that the JVM would get from the user, in order of rising precedence,
# and passed_options to those that it does not find by itself.
read_user_options() {
    user_options=() passed_options=()
    add_quoted_options "${JAVA_TOOL_OPTIONS-} ${JDK_JAVA_OPTIONS-}" 0
    add_passed_options "${RAFT_LOCK_JAVA_OPTS-}"
    add_quoted_options "${_JAVA_OPTIONS-}" 0
}

# Keeps node_options from the JVM, and adds the options that are meant for commands.
skip_node_options() {
    local option kept='' fd
    if is_given "$node_options"; then
        for option in "${user_options[@]}"; do
            if [[ ! $option =~ ^($node_options)$ ]]; then
                option=${option//\\/\\\\}
                kept+=\"${option//\"/\\\"}\"$'\n'
            fi
        done
        unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
        # On the command line, a password among them would be visible to all users.
        exec {fd}< <(printf %s "$kept")
        passed_options=("@/dev/fd/$fd")
    fi
    add_passed_options "${RAFT_LOCK_COMMAND_JAVA_OPTS-}"
}

# Whether one of the user's options matches the regular expression. BASH_REMATCH has the last such option.
is_given() {
    local at
    for ((at = ${#user_options[@]} - 1; at >= 0; at--)); do
        [[ ! ${user_options[at]} =~ ^($1)$ ]] || return 0
    done
    return 1
}

# Usage: add_heap_options MAX_MIB [INITIAL_MIB]. Adds those that the user has left open.
add_heap_options() {
    local max=$(($1 << 20)) initial
    ! is_given '-Xmx.*|-XX:(MaxHeapSize|(Max|Min|Initial)RAM[A-Za-z]*)=.*|-XX:\+AggressiveHeap' || return 0
    if is_given '(-Xms|-XX:InitialHeapSize=|-XX:MinHeapSize=)([0-9]+)([kKmMgGtT]?)'; then
        initial=$((10#${BASH_REMATCH[3]}))
        case ${BASH_REMATCH[4]} in
        [kK]) initial=$((initial << 10)) ;;
        [mM]) initial=$((initial << 20)) ;;
        [gG]) initial=$((initial << 30)) ;;
        [tT]) initial=$((initial << 40)) ;;
        esac
        # A JVM does not start with a maximum below its initial heap.
        ((initial <= max)) || max=$initial
    elif (($# > 1)); then
        options+=("-Xms$2m")
    fi
    options+=("-Xmx$(((max + (1 << 20) - 1) >> 20))m")
}

is_collector_given() {
    is_given '-XX:(\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC|-UseSerialGC|\+AggressiveHeap)'
}
