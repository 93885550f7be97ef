# shellcheck shell=bash
# Functions shared by the scripts here. Source it after: set -euo pipefail

scripts=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
root=$(dirname "$scripts")
min_java=25

# Whether the script was only asked for its help. Then nothing is installed, and old builds will do.
for_help=false
[[ " $* " != *" --help "* && " $* " != *" -h "* ]] || for_help=true

say() {
    printf '%s\n' "$*"
}

# Ends the script, with failure_code if the script has set one.
fail() {
    printf '%s: %s\n' "$(basename "$0")" "$*" >&2
    exit "${failure_code:-1}"
}

# --- Java -----------------------------------------------------------------------------------------

# Prints the major version of the JDK at that home, or 0 if there is none.
jdk_version() {
    local text
    [[ -x $1/bin/java ]] || { echo 0; return; }
    # The file is quicker than a JVM.
    text=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release" 2>/dev/null) || true
    [[ -n $text ]] || text=$("$1/bin/java" -version 2>&1 | sed -n 's/.*version "\([0-9]*\).*/\1/p' | head -n 1)
    echo "${text:-0}"
}

# Finds a Java that is new enough and has the given program (java or javac). Sets JAVA_HOME to it, and
# java to the command that runs it, with options that keep it from warning of libraries with
# native code. Looks at JAVA_HOME first, then on the PATH, then in the usual folder.
find_java() {
    local program=$1 home on_path
    on_path=$(command -v "$program" || true)
    if [[ -n $on_path ]]; then
        on_path=$(dirname "$(dirname "$(readlink -f "$on_path")")")
    fi
    for home in "${JAVA_HOME:-}" "$on_path" /usr/lib/jvm/*; do
        if [[ -n $home && -x $home/bin/$program ]]; then
            if (($(jdk_version "$home") >= min_java)); then
                export JAVA_HOME=$home
                # shellcheck disable=SC2034 # The scripts use it.
                java=("$home/bin/java" --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)
                return 0
            fi
        fi
    done
    return 1
}

# Finds Java, to run what is built already.
require_java() {
    find_java java || fail "needs Java $min_java or newer:" \
        "install it (apt-get install openjdk-$min_java-jre-headless) or set JAVA_HOME"
}

# Prints the jar of a module, if it is built: the newest, as a build leaves those of other versions.
jar_of() {
    local target=$1 name=$2 jar newest=
    for jar in "$target/$name"-*.jar; do
        case $jar in
            *-sources.jar | *-javadoc.jar | *-tests.jar) ;;
            *) [[ ! -f $jar || $newest -nt $jar ]] || newest=$jar ;;
        esac
    done
    [[ -n $newest && -d $target/lib ]] && printf '%s\n' "$newest"
}

if [[ -f $scripts/lib-build.sh ]]; then
    # shellcheck source=scripts/lib-build.sh
    . "$scripts/lib-build.sh"
else
    # In a package, where the jar is beside the folder of the scripts.
    # shellcheck disable=SC2034 # The scripts use it.
    server_target=$root
    build_if_needed() { :; }
fi
