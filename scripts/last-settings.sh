# shellcheck shell=sh
# What a node's process was given in its environment, so that its next one gets it again. Sourced by scripts/cluster, with the
# cluster's directory in $data.
#
# data/settings-ID holds it as lines of shell: $last_names, and $last_NAME for each of these names.

# Prints the names of the settings in the environment. A node's id, the members and the directory are no settings of a start.
# Nor is who the scripts are at the nodes: no password is written down.
given_names() {
    # Byte by byte: a value may be in any charset.
    env | LC_ALL=C sed -n -e 's/^\(QUORUMLOG_[A-Za-z0-9_]*\)=.*/\1/p' \
        -e 's/^\(JAVA_OPTS\)=.*/\1/p' -e 's/^\(JDK_JAVA_OPTIONS\)=.*/\1/p' -e 's/^\(JAVA_TOOL_OPTIONS\)=.*/\1/p' | LC_ALL=C sort -u |
        while IFS= read -r name; do
            case $name in
                QUORUMLOG_NODE_ID | QUORUMLOG_CLUSTER | QUORUMLOG_DATA_DIR) continue ;;
                QUORUMLOG_USER | QUORUMLOG_PASS* | QUORUMLOG_TLS | QUORUMLOG_SERVERS) continue ;;
            esac
            # The line may have been part of another setting's value. Then there is no variable of that name.
            eval "[ -z \"\${$name+set}\" ]" || printf '%s\n' "$name"
        done
}

# ID: sets $last_names, and $last_NAME for each; fails if nothing is known of an earlier start.
last_names=
read_last_settings() {
    for name in $last_names; do unset "last_$name"; done
    last_names=
    # shellcheck disable=SC2154 # data is set by who sources this.
    last_file=$data/settings-$1
    [ -e "$last_file" ] || return 1
    # shellcheck disable=SC1090 # It was written here.
    (. "$last_file") >/dev/null 2>&1 || die 1 "$last_file does not say what it should; delete it, and give the settings anew"
    # shellcheck disable=SC1090
    . "$last_file"
}

# ID NAME: prints one setting of a node's last start; nothing if it had none, or is not known.
last_setting() (
    read_last_settings "$1" 2>/dev/null || exit 0
    eval "printf '%s' \"\${last_$2-}\""
)

# ID: puts the settings of a node's last start into the environment, but for those that it has; $restored_names says which.
restore_settings() {
    restored_names=
    read_last_settings "$1" || return 0
    for name in $last_names; do
        if eval "[ -z \"\${$name+set}\" ]"; then
            eval "export $name=\"\$last_$name\""
            restored_names="$restored_names $name"
        fi
    done
}

# Takes them back: the next node has its own.
forget_settings() {
    for name in $restored_names; do unset "$name"; done
}

# ID: names each setting that is not as at the node's last start, unless it has been named for another node.
named_settings=
name_changes() {
    read_last_settings "$1" || return 0
    for name in $(printf '%s\n' "$last_names" "$(given_names)" | tr ' ' '\n' | sort -u); do
        eval "was=\${last_$name-} was_set=\${last_$name+set} is=\${$name-} is_set=\${$name+set}"
        # shellcheck disable=SC2154 # Set by eval.
        if [ "$is_set $is" = "$was_set $was" ]; then continue; fi
        case " $named_settings " in
            *" $name "*) continue ;;
        esac
        named_settings="$named_settings $name"
        if [ -n "$was_set" ]; then was=$(quote "$was"); else was='not set'; fi
        if [ -n "$is_set" ]; then is=$(quote "$is"); else is='not set'; fi
        printf '%s\n' "cluster: $name is $is now, and was $was the last time" >&2
    done
}

# ID: writes down the settings in the environment.
keep_settings() {
    names=$(given_names | tr '\n' ' ')
    if ! (
        umask 077
        {
            printf '%s\n' "# What node $1 was given at its last start; scripts/cluster restart $1 gives it again."
            printf '%s\n' "last_names='$names'"
            for name in $names; do
                printf '%s' "last_$name="
                eval "quote \"\$$name\""
                printf '\n'
            done
        } >"$data/settings-$1.new"
    ) || ! mv -f "$data/settings-$1.new" "$data/settings-$1"; then
        die 1 "$data/settings-$1 can't be written"
    fi
}
