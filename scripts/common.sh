# shellcheck shell=sh
# What the scripts share. Sourced, with the clone's directory in $root, and the script's own path in $self.

# shellcheck disable=SC2034,SC2154 # root and self are set by who sources this; not everybody uses every jar.
if [ -d "$root/lib" ]; then
    # An unpacked archive.
    daemon_jar=$root/lib/quorumlog-daemon.jar
    client_jar=$root/lib/quorumlog-client.jar
else
    daemon_jar=$root/daemon/target/quorumlog-daemon.jar
    client_jar=$root/client/cli/target/quorumlog-client.jar
fi
# shellcheck disable=SC2034 # Used by scripts/torment.
test_classpath=$root/daemon/system-tests/target/test-classpath
# shellcheck disable=SC2034
simulation_classes=$root/daemon/simulation/target/test-classes
# shellcheck disable=SC2034
test_classes=$simulation_classes:$root/daemon/target/test-classes
bench_jar=$root/bench/target/benchmarks.jar

# Without this, what Java opens first would be its standard error: log lines would go into a file. Standard output is opened
# for reading, so that who writes to it fails as with a closed one; errors have nowhere to be told.
# The checks open nothing themselves, which would take the very number that is looked at; and they copy to another number,
# for to itself some shells copy nothing.
{ true 3<&0; } 2>&- || exec </dev/null
{ true 3>&1; } 2>&- || exec 1</dev/null
{ true 3>&2; } || exec 2>/dev/null

# STATUS MESSAGE...: ends this with one line, in which what was typed can't hide or break anything.
die() {
    status=$1
    shift
    printf '%s' "${0##*/}: $*" | LC_ALL=C tr '\001-\037\177' '?' >&2
    echo >&2
    exit "$status"
}

# Prints a value as a word of shell, whatever it holds.
quote() {
    rest=$1
    printf "'"
    while :; do
        case $rest in
            *"'"*)
                printf "%s'\\\\''" "${rest%%"'"*}"
                rest=${rest#*"'"}
                ;;
            *) break ;;
        esac
    done
    printf "%s'" "$rest"
}

case $root in
    *:*) die 1 "$root: Java treats a colon as a path separator; move this directory to a path without one" ;;
esac

# Sets $java and $java_major: JAVA_HOME's, else the one on the path.
find_java() {
    if [ -n "${JAVA_HOME-}" ]; then
        java=$JAVA_HOME/bin/java
        [ -x "$java" ] || die 1 "JAVA_HOME=$JAVA_HOME does not contain bin/java; point it at a JDK 25 or newer, or unset it"
    else
        java=$(command -v java) || die 1 "java was not found on the PATH; install a JDK 25 or newer, or set JAVA_HOME"
    fi
    # A JDK says in a file what it is; to start it just to ask takes a tenth of a second.
    home=$(readlink -f "$java")
    home=${home%/bin/java}
    java_version=
    if [ -r "$home/release" ]; then
        while IFS='="' read -r key value rest; do
            if [ "$key" = JAVA_VERSION ]; then
                java_version=${value:-$rest}
                java_version=${java_version#\"}
                java_version=${java_version%%[!0-9.]*}
            fi
        done <"$home/release"
    fi
    if [ -z "$java_version" ]; then
        java_version=$("$java" -version 2>&1 | sed -n 's/.* version "\([0-9.]*\).*/\1/p')
    fi
    java_major=${java_version%%.*}
    [ "${java_major:-0}" -ge 25 ] || die 1 "$java is too old or is not Java; install a JDK 25 or newer, or set JAVA_HOME"
}

# Sets $memory_limit to the bytes that this process may use. Without /proc, it assumes 1 GiB.
find_memory_limit() {
    memory_limit=1073741824
    [ -r /proc/self/cgroup ] && read -r _ memory_kib _ </proc/meminfo || return 0
    memory_limit=$((memory_kib * 1024))
    cgroup=
    while IFS= read -r line; do
        case $line in 0::/*) cgroup=${line#0::} ;; esac
    done </proc/self/cgroup
    while :; do
        { read -r limit <"/sys/fs/cgroup$cgroup/memory.max"; } 2>/dev/null || limit=max
        if [ "$limit" != max ] && [ "$limit" -lt "$memory_limit" ]; then memory_limit=$limit; fi
        [ -n "$cgroup" ] || break
        cgroup=${cgroup%/*}
    done
}

# Prints the flags that every JVM of ours gets. They hold no blanks. No files in the temporary directory, no core dumps.
java_flags() {
    printf '%s' '-XX:+UseSerialGC -XX:-UsePerfData -XX:-CreateCoredumpOnCrash -Xshare:auto --sun-misc-unsafe-memory-access=allow'
}

# OPTION... -jar FILE ARGUMENT..., or with -cp: becomes Java, which also gets the options in the environment.
run_java() {
    # shellcheck disable=SC2046 # A list of flags: to be split at blanks.
    exec sh "${self%/*}/run-java" "$java" $(java_flags) "$@"
}

# Java reads its arguments and file names by the locale; in a locale of ASCII only it can't even name an umlaut.
use_utf8() {
    case ${LC_ALL:-${LC_CTYPE:-${LANG-}}} in
        *[Uu][Tt][Ff]-8* | *[Uu][Tt][Ff]8*) ;;
        *) export LC_ALL=C.UTF-8 ;;
    esac
}

# Builds client and daemon, and bench if its jar is among these. Without the tests' classes, unless $build_tests says
# otherwise.
build_tests=-Dmaven.test.skip=true
product_modules=client/cli,daemon
test_module=
build_profile=
build() {
    modules=$product_modules${test_module:+,$test_module}
    for jar in "$@"; do
        [ "$jar" != "$bench_jar" ] || modules=$modules,bench
    done
    printf '%s\n' "building (the first time, Maven downloads what it needs) ..." >&2
    # Maven's own output is of use only where it fails, and then it must not hide in what we print.
    # Maven must not get our standard input, because it would consume what is piped to the command.
    (cd "$root" && mvn -B -q -Dstyle.color=never package "$build_tests" ${build_profile:+"-P$build_profile"} -pl "$modules" -am) </dev/null >&2 || die 1 "the build failed; see Maven's output above"
}

# Builds if one of these is not there.
build_if_missing() {
    missing=
    for jar in "$@"; do
        [ -e "$jar" ] || missing=$jar
    done
    [ -n "$missing" ] || return 0
    [ -w "$root" ] || die 1 "nothing is built yet, and there is no write access to $root"
    command -v mvn >/dev/null || die 1 "nothing is built yet, and mvn was not found on the PATH; install Maven 3.10 or newer"
    build "$@"
}

# FILE SOURCE...: whether a file has not been built since the codec, TLS or one of these sources changed, and can be built anew.
is_stale() {
    built=$1
    shift
    [ -w "$root/daemon/target" ] && command -v mvn >/dev/null || return 1
    [ -n "$(find "$root/pom.xml" "$root/codec/pom.xml" "$root/codec/src/main" "$root/codec/tls/pom.xml" "$root/codec/tls/src/main" "$@" -newer "$built" -type f 2>/dev/null |
        head -n 1)" ]
}

# JAR: whether it has not been built since one of its sources changed, or those of a library that it holds.
is_jar_stale() {
    case $1 in
        "$client_jar") libraries='java jobs processes console' ;;
        "$bench_jar") libraries='java jobs processes testing/postgres' ;;
        *) libraries= ;;
    esac
    set -- "$1" "${1%/target/*}/pom.xml" "${1%/target/*}/src/main"
    for library in $libraries; do
        set -- "$@" "$root/client/$library/pom.xml" "$root/client/$library/src/main"
    done
    is_stale "$@"
}

# Builds if one of these has not been built since a source of it changed. What can't be built anew is taken as it is.
build_if_stale() {
    build_if_missing "$@"
    for jar in "$@"; do
        if is_jar_stale "$jar"; then
            build "$@"
            return
        fi
    done
}

# JAR: builds if it is not there. If it is older than its sources, as after a pull, this only says so: nothing is replaced
# under the feet of nodes that run.
build_if_missing_or_tell() {
    build_if_missing "$1"
    if is_jar_stale "$1"; then
        printf '%s\n' "${0##*/}: the sources have changed since the last build; to rebuild, run \`scripts/cluster stop\`, then \`start\`" >&2
    fi
}

# CLASS: builds if a program of the simulation module has not been built since a source of it changed.
build_test_program_if_stale() {
    build_tests=-DskipTests
    test_module=daemon/simulation
    main=$simulation_classes/$1.class
    build_if_missing "$daemon_jar" "$main"
    # Who ran the tests has new classes of theirs, and an old jar.
    if is_stale "$main" "$root/daemon/pom.xml" "$root/daemon/src" "$root/daemon/simulation/src" ||
        is_stale "$daemon_jar" "$root/daemon/pom.xml" "$root/daemon/src/main"; then
        build
        touch "$main"
    fi
}

# NAME: sets $comparison_jar to the jar of the module bench/NAME, and builds if a source has changed since. Only these builds
# download the other systems' libraries.
build_comparison_if_stale() {
    build_profile=$1
    test_module=bench/$1
    comparison_jar=$root/bench/$1/target/$1.jar
    build_if_stale "$daemon_jar" "$bench_jar" "$comparison_jar"
    # Another command may have rebuilt the benchmarks, of which the comparison has its own copy.
    if is_stale "$comparison_jar" "$bench_jar"; then build; fi
}

# Builds if the torment, which is among the tests' classes, or what it torments has not been built since a source changed.
build_torment_if_stale() {
    build_tests=-DskipTests
    test_module=daemon/system-tests
    build_if_missing "$daemon_jar" "$client_jar" "$test_classpath"
    if is_jar_stale "$client_jar" ||
        is_stale "$test_classpath" "$root/daemon/pom.xml" "$root/daemon/src" "$root/daemon/system-tests/src"; then
        build
    fi
}
