# shellcheck shell=bash
# shellcheck disable=SC2154 # It shares variables with lib.sh.
# Finds the class-data archive for a command or a node, and has a missing one written. An archive is code that
# the JVM runs unchecked, so it is only taken from where no other user can have put it.

# Archives of other installations and versions that are kept of each kind, at 40 to 50 MB each.
kept_archives=3

# Whether only this user can write to the directory, and only this user or root can replace it.
is_private() {
    local path=$1 paths=() owner mode count=0
    while [[ -n $path ]]; do
        paths+=("$path")
        path=${path%/*}
    done
    while read -r owner mode; do
        if ((count++ == 0)); then
            ((owner == EUID && (8#$mode & 8#22) == 0)) || return 1
        else
            # In a sticky directory such as /tmp, nobody can rename the entries of others.
            (((owner == EUID || owner == 0) && ((8#$mode & 8#22) == 0 || 8#$mode & 8#1000))) || return 1
        fi
    done < <(stat -c '%u %a' "${paths[@]}" /)
    ((count == ${#paths[@]} + 1))
}

# Writes an archive, detached from the caller: nobody waits for it, or for a descriptor that it has.
write_archive() {
    local kind=$1 cache=$2 archive=$3 file fd
    # The marker keeps commands that start together from writing it too, and stays if that fails.
    find "$cache" -maxdepth 1 -name "$kind-*.jsa.*" -mmin +60 -exec rm -rf {} + || true
    mkdir "$archive.busy" || return 0
    # A writer that is stopped early can leave its work directory, at each restart of a failing node.
    rm -rf "$archive".?????? || true
    (
        for file in /proc/self/fd/*; do
            fd=${file##*/}
            ((fd <= 2)) || exec {fd}>&-
        done
        cd /
        # shellcheck disable=SC2016 # The new shell expands them.
        JAVA_HOME=${java[0]%/bin/java} setsid -f nice bash -c '
            # A service manager stops it together with the node, whose next start can try again.
            trap "rmdir \"\$3.busy\"; exit" TERM
            cd "$2" && ls -t "$5"-*.jsa | tail -n "+$4" | xargs rm -f
            if [[ $5 == node ]]; then "$1" --node "$3"; else "$1" "$3"; fi && rmdir "$3.busy"' \
            class-data "$scripts/class-data" "$cache" "$archive" $((kept_archives + 1)) "$kind"
    ) </dev/null >/dev/null
}

# The JVM detects a damaged archive by its checksums, but crashes on a truncated one.
is_complete() {
    [[ -f $1 && $(tail -c 8 "$1") == complete ]]
}

is_in_container() {
    (($$ == 1)) || [[ -n ${KUBERNETES_SERVICE_HOST-} || -e /.dockerenv || -e /run/.containerenv ]]
}

# Usage: find_archive commands|node JAR. Sets archive to the file for that jar and the Java that was
# found. Fails if there is none yet.
find_archive() {
    local kind=$1 jar=$2 home=${java[0]%/bin/java} cache parent key
    archive=$server_target/$kind.jsa
    ! is_complete "$archive" || return 0
    # The writer would count towards the container's memory limit, and /tmp would not outlive the node.
    [[ $kind != node || -n ${RAFT_LOCK_CACHE_DIR-} ]] || ! is_in_container || return 1
    cache=${RAFT_LOCK_CACHE_DIR:-${TMPDIR:-/tmp}/raft-lock-$EUID}
    [[ $cache == /* && $OSTYPE == linux* ]] || return 1
    [[ -d $cache ]] || mkdir -m 700 "$cache" || [[ -d $cache ]] || return 1
    # Links are followed only above it: in /tmp, another user may have made one of that name.
    cache=${cache%/}
    parent=$(cd -P "${cache%/*}/" && pwd) || return 1
    cache=${parent%/}/${cache##*/}
    is_private "$cache" || return 1
    # The JVM compares sizes and modification times, but reproducible builds all have the same time.
    key=$(stat -L -c '%n %s %i %Z' "$home/lib/modules" "$jar" "$server_target"/lib/*.jar | cksum) || return 1
    archive=$cache/$kind-${key%% *}.jsa
    [[ ! -O $archive ]] || ! is_complete "$archive" || return 0
    write_archive "$kind" "$cache" "$archive"
    return 1
}
