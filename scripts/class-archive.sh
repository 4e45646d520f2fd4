# shellcheck shell=sh
# Class data sharing, which shortens the start of Java. Sourced after common.sh, and used after find_java and find_memory_limit.
#
# A class archive fits only one build of Java and one copy of a jar. A clone gets it from its build. An unpacked release creates it in
# the background, from the classes that its first run loads. Java does without an archive that does not fit.
# shellcheck disable=SC2034,SC2154 # It shares variables with common.sh and the calling script.

# JAR CLASS: sets $archive_option to an option for Java, or to nothing. A run that does not load CLASS has done too little to
# learn from. The second Java needs memory, so a small machine or container gets no archive.
find_class_archive() {
    archive=${1%.jar}-java$java_major.jsa
    archive_option=
    if [ -d "$root/lib" ]; then
        # systemd provides that directory for the unit, which may not write to lib.
        prefix=${CACHE_DIRECTORY:-$root/lib}/${archive##*/}
        prefix=${prefix%.jsa}
        # shellcheck disable=SC2012 # The listing changes when Java or the jar is replaced.
        key=$(LC_ALL=C TZ=UTC0 ls -lLin "$1" "$home/lib/modules" 2>/dev/null | cksum)
        archive=$prefix-${key%% *}.jsa
    fi
    if [ -r "$archive" ]; then
        archive_option=-XX:SharedArchiveFile=$archive
    elif [ -d "$root/lib" ] && [ -w "${archive%/*}" ] && [ "$memory_limit" -ge 1073741824 ] && claim_class_list; then
        archive_option=-XX:DumpLoadedClassList=$prefix.list
        # It must be no child of Java, which would never wait for it, and must keep none of the caller's pipes or locks open.
        (
            exec </dev/null >/dev/null 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&-
            create_class_archive "$@" &
        )
    fi
}

# The list is also the lock. One that a killed or failed attempt has left delays the next attempt by ten minutes.
claim_class_list() {
    find "$prefix.list" -mmin +10 -exec rm -f {} + 2>/dev/null || true
    (set -C && true >"$prefix.list") 2>/dev/null
}

create_class_archive() {
    # $$ becomes Java. By this time, a node has warmed up.
    seconds=0
    while [ "$seconds" -lt 20 ] && kill -0 $$; do
        sleep 1
        seconds=$((seconds + 1))
    done
    if grep -q "/$2\( \|$\)" "$prefix.list"; then
        rm -f "$prefix"-*.jsa "$prefix".new
        # Java may be in the middle of the last line. The archive omits picocli's classes if their constant pools are resolved.
        sed -e '$d' -e '/^@cp picocli\//d' "$prefix.list" >"$prefix.classes"
        JAVA_TOOL_OPTIONS='' JDK_JAVA_OPTIONS='' nice "$java" -XX:+UseSerialGC -XX:-UsePerfData -Xmx64m -Xshare:dump \
            "-XX:SharedClassListFile=$prefix.classes" "-XX:SharedArchiveFile=$prefix.new" -cp "$1" || return
        # Java does not check the content, so a power loss must not leave a part of it.
        sync "$prefix.new" && mv -f "$prefix.new" "$archive"
    fi
    rm -f "$prefix.classes" "$prefix.list"
}
