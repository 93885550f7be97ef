# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # It shares variables with lib.sh and with the scripts.
# The part of lib.sh that installs tools and builds. Packages come without it.

server_target=$root/raft-lock-server/target
examples_target=$root/examples/target
benchmarks_target=$root/benchmarks/target

# --- Tools ------------------------------------------------------------------------------------------

may_install() {
    ! $for_help && [[ $(id -u) -eq 0 ]] && command -v apt-get >/dev/null
}

# Installs packages if the user is allowed to and the system has apt.
install_with_apt() {
    may_install || return 1
    say "Installing with apt: $*"
    DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends "$@" >/dev/null
}

update_apt() {
    may_install || return 1
    apt-get -qq update >/dev/null
}

# Finds the tools for a build, and installs missing ones if possible.
require_build_tools() {
    local jdk=openjdk-17-jdk-headless updated=false
    if ! find_java javac; then
        update_apt && updated=true
        apt-cache show "$jdk" >/dev/null 2>&1 || jdk=default-jdk-headless
        install_with_apt "$jdk" || true
        find_java javac || fail "needs a JDK $min_java or newer:" \
            "install one (apt-get install default-jdk-headless) or set JAVA_HOME"
    fi
    if ! command -v mvn >/dev/null; then
        $updated || update_apt || true
        install_with_apt maven || true
        command -v mvn >/dev/null || fail "needs Maven 3.6.3 or newer:" \
            "install it (apt-get install maven) and have mvn on the PATH"
    fi
}

# Installs missing tools for fault injection if possible. The chaos tests leave out the faults whose
# tools are missing, and say so.
require_chaos_tools() {
    local missing=() PATH=$PATH:/usr/sbin:/sbin
    ! $for_help || return 0
    command -v gcc >/dev/null || missing+=(gcc libc6-dev)
    command -v nft >/dev/null || missing+=(nftables)
    command -v ip >/dev/null || missing+=(iproute2)
    command -v losetup >/dev/null || missing+=(mount)
    command -v mkfs.ext4 >/dev/null || missing+=(e2fsprogs)
    # The program, not the kill that is built into this shell.
    type -P kill >/dev/null || missing+=(procps)
    if ((${#missing[@]} > 0)); then
        update_apt || true
        install_with_apt "${missing[@]}" || say "Not installed: ${missing[*]}." \
            "Faults that need them are left out."
    fi
}

# --- The build ------------------------------------------------------------------------------------

# Runs Maven. The default collector would cost the compiler a tenth more time.
maven() {
    local options=${MAVEN_OPTS-}
    # A JVM with two collectors set does not start.
    [[ -n $options${JAVA_TOOL_OPTIONS-}${JDK_JAVA_OPTIONS-}${_JAVA_OPTIONS-} ]] ||
        options='-XX:+UseParallelGC -XX:InitialRAMPercentage=5'
    MAVEN_OPTS=$options mvn -B -ntp "$@"
}

# Whether a jar, or a build that did not have to change it, is newer than all its sources.
is_current() {
    local mark=$1 stamp=$2
    shift 2
    ! $for_help || return 0
    [[ ! $stamp -nt $mark ]] || mark=$stamp
    [[ -z $(find "$@" -newer "$mark" -print -quit) ]]
}

# The sources of a client and of a node.
client_sources=("$root/pom.xml" "$root/raft-lock-client/pom.xml" "$root/raft-lock-client/src/main")
node_sources=("${client_sources[@]}"
    "$root/engine-queues/pom.xml" "$root/engine-queues/src/main"
    "$root/raft-lock-server/pom.xml" "$root/raft-lock-server/src/main")
# What the examples, benchmarks and chaos tests share.
harness_sources=("$root/process-harness/pom.xml" "$root/process-harness/src/main")

is_built() {
    local jar
    jar=$(jar_of "$server_target" raft-lock-server) &&
        is_current "$jar" "$server_target/.built" "${node_sources[@]}" || return 1
    jar=$(jar_of "$examples_target" raft-lock-examples) &&
        is_current "$jar" "$server_target/.built" "${client_sources[@]}" \
            "${harness_sources[@]}" "$root/examples/pom.xml" "$root/examples/src/main"
}

# Builds modules and their dependencies. The stamp in the target folder has the start time.
build() {
    local target=$1 modules=$2
    require_build_tools
    say "Building $modules (the first time takes a few minutes: Maven fetches what it needs) ..."
    mkdir -p "$target"
    touch "$target/.building"
    (cd "$root" && maven -q -DskipTests -pl "$modules" -am package) ||
        fail "the build failed: see above"
    mv "$target/.building" "$target/.built"
}

# Builds the node and the examples if they are missing or older than their sources.
build_if_needed() {
    is_built || build "$server_target" raft-lock-server,examples
}

benchmarks_are_built() {
    local jar
    jar=$(jar_of "$benchmarks_target" raft-lock-benchmarks) &&
        is_current "$jar" "$benchmarks_target/.built" "${node_sources[@]}" \
            "${harness_sources[@]}" "$root/benchmarks/pom.xml" "$root/benchmarks/src/main"
}

# Builds the node and the benchmarks if needed, and sets benchmarks to their jar.
require_benchmarks() {
    build_if_needed
    benchmarks_are_built || build "$benchmarks_target" benchmarks
    require_java
    benchmarks=$(jar_of "$benchmarks_target" raft-lock-benchmarks) ||
        fail "the build made no benchmarks"
}

# Builds the node of a commit, once, and sets baseline_node and baseline_client to its jars.
# RAFT_LOCK_BASELINES names a folder, by its absolute path, in which checkouts share these builds.
require_baseline() {
    local commit tree target clients
    commit=$(git -C "$root" rev-parse --quiet --verify "$1^{commit}") ||
        failure_code=2 fail "found \"$1\", expected a commit, as in: scripts/${0##*/} HEAD~1"
    tree=${RAFT_LOCK_BASELINES:-$benchmarks_target/baseline}/$commit
    target=$tree/raft-lock-server/target
    if [[ ! -f $target/.built ]]; then
        mkdir -p "$tree"
        git -C "$root" archive "$commit" | tar -x -C "$tree"
        root=$tree build "$target" raft-lock-server
    fi
    baseline_node=$(jar_of "$target" raft-lock-server) || fail "the build of $1 made no node"
    clients=("$target"/lib/raft-lock-client-*.jar)
    baseline_client=${clients[0]}
}
