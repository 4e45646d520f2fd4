# shellcheck shell=bash
# What the scripts of CI share. They source it in the root of the checkout.
export CI=true
# The build must not depend on the locale. The POM sets one for the tests.
unset LANG LANGUAGE "${!LC_@}"
export PATH=$PATH:$PWD/target/libraries/unpacked/usr/bin:$PWD/target/libraries/unpacked/usr/sbin:$PWD/target/libraries/compose/bin

# Reads the names of skipped checks, and fails on any that is not in .ci/allowed-skips.
refuse_skips() {
    local skipped
    skipped=$(sort -u | grep -v -x -F -f <(grep -v '^#' .ci/allowed-skips) || true)
    [[ -z $skipped ]] || {
        printf 'skipped, and not in .ci/allowed-skips:\n%s\n' "$skipped"
        return 1
    }
}

reports() {
    find . -name node_modules -prune -o -path '*/target/*-reports/TEST-*.xml' -print0
}

skipped_tests() {
    # shellcheck disable=SC2016 # Python.
    reports | xargs -0 python3 -c '
import sys, xml.etree.ElementTree as xml
for report in sys.argv[1:]:
    for case in xml.parse(report).findall("testcase[skipped]"):
        print(case.get("classname").split(".")[-1] + "." + case.get("name").split("(")[0])'
}

verify() {
    local log status=0
    log=$(mktemp)
    reports | xargs -0 rm -f
    mvn -B verify "$@" >"$log" 2>&1 || status=$?
    echo "seconds per test class:"
    sed -n 's/.*Time elapsed: \([0-9]*\)[0-9.]* s.* -- in .*\.\(.*\)/\1 \2/p' "$log" | sort -rn | paste -s -d , - | fold -s -w 160
    if ((status != 0)); then
        grep -A 12 -E '<<< (FAILURE|ERROR)!$' "$log" | head -n 200 || true
        tail -n 100 "$log"
    fi
    grep -E '^\[(INFO|WARNING|ERROR)\] (Tests run: .*Skipped: [0-9]+$|quorumlog.* (SUCCESS|FAILURE)|BUILD)' "$log" || true
    rm -f "$log"
    ((status == 0)) || return "$status"
    skipped_tests | refuse_skips
}

# Sets $place to a directory that is deleted when the script ends, and clones the current commit into $place/clone.
clone_commit() {
    place=$(mktemp -d)
    trap 'rm -rf "$place"' EXIT
    git clone --quiet "file://$PWD" "$place/clone"
}
