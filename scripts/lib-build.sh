# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # It shares variables with lib.sh and with the scripts.
# The part of lib.sh that installs tools and builds. Packages come without it.

# Prints the folder of a module's newest build: target/quick, where the scripts build, or target, where
# scripts/test does. They are separate so that Maven never takes an unchecked class for a checked one.
newest_build() {
    local folder jar file newest='' chosen=$1/target/quick
    for folder in "$1/target/quick" "$1/target"; do
        jar=$(jar_of "$folder" raft-lock) || continue
        for file in "$jar" "$folder/.built" "$folder"/lib/raft-lock-*.jar; do
            [[ ! $file -nt $newest ]] || newest=$file chosen=$folder
        done
    done
    printf '%s\n' "$chosen"
}

server_target=$(newest_build "$root/raft-lock-cli")
# For the benchmarks' results and baselines.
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

# Finds the tools for a build, and installs a missing JDK if possible. The build checks Maven's version.
require_build_tools() {
    local jdk=openjdk-$min_java-jdk-headless
    find_java javac || { update_apt && install_with_apt "$jdk" && find_java javac; } ||
        fail "needs a JDK $min_java or newer: install one (apt-get install $jdk) or set JAVA_HOME"
    command -v mvn >/dev/null ||
        fail "needs Maven 3.10 or newer: get it from maven.apache.org and put mvn on the PATH"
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

# Runs Maven. The default collector would cost the compiler a tenth more time, and small pages a fifth.
maven() {
    local options=${MAVEN_OPTS-} pages=''
    ! grep -qsF '[madvise]' /sys/kernel/mm/transparent_hugepage/enabled || pages=-XX:+UseTransparentHugePages
    # A JVM with two collectors set does not start.
    [[ -n $options${JAVA_TOOL_OPTIONS-}${JDK_JAVA_OPTIONS-}${_JAVA_OPTIONS-} ]] ||
        options='-XX:+UseParallelGC -XX:InitialRAMPercentage=5'
    MAVEN_OPTS="$pages $options" mvn -B -ntp ${pages:+"-Dtest.pages=$pages"} "$@"
}

# Usage: build MODULES [MAVEN OPTION]... Builds them and their dependencies, without tests and static checks.
build() {
    require_build_tools
    say "Building $1 (the first build takes longer: Maven fetches what it needs) ..."
    (cd "$root" && maven -q -Dquick -Dmaven.test.skip -pl "$1" -am "${@:2}" package) ||
        fail "the build failed: see above"
}

# Prints the jar of a module's newest build.
built_jar() {
    jar_of "$(newest_build "$root/$1")" raft-lock
}

# Whether a module's jar, or a build that did not have to change it, is newer than all its sources.
is_current() {
    local mark module sources=("$root/pom.xml") inputs=("$1" raft-lock-client)
    mark=$(built_jar "$1") || return 1
    ! $for_help || return 0
    # An interrupted build may have left half a jar.
    [[ ! -e ${mark%/*}/.building ]] || return 1
    [[ ! ${mark%/*}/.built -nt $mark ]] || mark=${mark%/*}/.built
    [[ $1 == raft-lock-cli ]] || inputs+=(tests/harness)
    [[ $1 == examples ]] || inputs+=(raft-lock-engine-queues raft-lock-server)
    [[ $1 != benchmarks ]] || inputs+=(integrations/redisson integrations/spring-boot)
    for module in "${inputs[@]}"; do
        sources+=("$root/$module/pom.xml" "$root/$module/src/main")
    done
    [[ -z $(find "${sources[@]}" -newer "$mark" -print -quit) ]]
}

# Builds the node and the given modules if they are missing or older than their sources. The file .built
# has the time at which a module's last successful build started.
build_modules_if_needed() {
    local module stale=() options=(-Ptest-modules)
    for module in raft-lock-cli "$@"; do
        is_current "$module" || stale+=("$module")
    done
    ((${#stale[@]} > 0)) || return 0
    for module in "${stale[@]}"; do
        [[ ! -e $root/$module/target/quick/.building ]] || options=(-Ptest-modules -Dmaven.jar.forceCreation)
        mkdir -p "$root/$module/target/quick"
        touch "$root/$module/target/quick/.building"
    done
    build "$(IFS=,; say "${stale[*]}")" "${options[@]}"
    for module in "${stale[@]}"; do
        mv "$root/$module/target/quick/"{.building,.built}
    done
    server_target=$(newest_build "$root/raft-lock-cli")
}

build_if_needed() {
    build_modules_if_needed
}

# Builds the node and the benchmarks if needed, and sets benchmarks to their jar.
require_benchmarks() {
    build_modules_if_needed benchmarks
    require_java
    benchmarks=$(built_jar benchmarks) || fail "the build made no benchmarks"
}

# Builds the node of a commit, once, and sets baseline_node and baseline_client to its jars.
# RAFT_LOCK_BASELINES names a folder, by its absolute path, in which checkouts share these builds.
# The second argument, if any, is the example in the error message.
require_baseline() {
    local commit tree target clients module=raft-lock-cli
    commit=$(git -C "$root" rev-parse --quiet --verify "$1^{commit}") ||
        failure_code=2 fail "found \"$1\", expected a commit, as in: scripts/${0##*/} ${2:-HEAD~1}"
    tree=${RAFT_LOCK_BASELINES:-$benchmarks_target/baseline}/$commit
    # Up to 0.5.0, the program was part of the server.
    git -C "$root" cat-file -e "$commit:$module" 2>/dev/null || module=raft-lock-server
    target=$tree/$module/target
    if [[ ! -f $target/.built ]]; then
        mkdir -p "$tree"
        git -C "$root" archive "$commit" | tar -x -C "$tree"
        rm -rf "$target"
        root=$tree build "$module"
        # The launchers of older commits look only in target.
        [[ ! -d $target/quick ]] || mv "$target"/quick/{*.jar,lib} "$target"
        touch "$target/.built"
    fi
    baseline_node=$(jar_of "$target" raft-lock-server) || fail "the build of $1 made no node"
    clients=("$target"/lib/raft-lock-client-*.jar)
    baseline_client=${clients[0]}
}
