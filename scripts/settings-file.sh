# shellcheck shell=sh
# Reads conf/quorumlog.env by the rules of systemd's EnvironmentFile=, so that the file means the same to both. Sourced by
# scripts/node, after common.sh. Nothing in the file is expanded or run.
#
# The file may set any variable, so the variables here begin with sf_.

sf_cr=$(printf '\r')
sf_lf='
'
sf_spaces=" $(printf '\t')"
sf_bom=$(printf '\357\273\277')

sf_warn() {
    printf '%s\n' "${0##*/}: warning: $sf_file $1" >&2
}

# CHARACTERS: moves the text before the first of these from $sf_rest to $sf_part.
sf_take_until() {
    sf_part=${sf_rest%%["$1"]*}
    sf_rest=${sf_rest#"$sf_part"}
}

# Moves one character from $sf_rest to $sf_part.
sf_take_one() {
    sf_part=${sf_rest%"${sf_rest#?}"}
    sf_rest=${sf_rest#?}
}

# CHARACTERS: drops these from the start of $sf_rest.
sf_skip() {
    sf_rest=${sf_rest#"${sf_rest%%[!"$1"]*}"}
}

sf_trim_part() {
    sf_part=${sf_part%"${sf_part##*[!"$sf_spaces"]}"}
}

# QUOTE: adds the text up to the closing quote to $sf_value.
sf_take_quoted() {
    sf_take_one
    while :; do
        if [ "$1" = "'" ]; then sf_take_until "'"; else sf_take_until "\"\\"; fi
        sf_value=$sf_value$sf_part
        sf_take_one
        case $sf_part in
            "$1") return ;;
            # systemd would take the rest of the file as the value, and so lose the settings there.
            '') die 2 "$sf_file: $sf_name: the closing quote $1 is missing" ;;
        esac
        sf_take_one
        case $sf_part in
            "$sf_lf") ;;
            [\"\\\`\$]) sf_value=$sf_value$sf_part ;;
            *) sf_value=$sf_value\\$sf_part ;;
        esac
    done
}

# Moves a value from $sf_rest to $sf_value. Quotes count only at its start. A # in it is no comment.
sf_take_value() {
    sf_value=
    while :; do
        sf_skip "$sf_spaces"
        case $sf_rest in
            \'*) sf_take_quoted \' ;;
            \"*) sf_take_quoted \" ;;
            *) break ;;
        esac
    done
    while :; do
        sf_take_until "\\$sf_cr$sf_lf"
        case $sf_rest in
            \\*) ;;
            *) break ;;
        esac
        sf_value=$sf_value$sf_part
        sf_rest=${sf_rest#?}
        sf_take_one
        case $sf_part in
            "$sf_cr" | "$sf_lf") ;;
            *) sf_value=$sf_value$sf_part ;;
        esac
    done
    sf_trim_part
    sf_value=$sf_value$sf_part
}

# FILE: exports its variables, except those that the environment has. The last value of a variable wins.
read_settings() {
    sf_file=$1
    sf_rest=$(LC_ALL=C tr -d '\000' <"$1")
    case $sf_rest in
        "$(printf '\377\376')"* | "$(printf '\376\377')"*) die 2 "$1: is in UTF-16; save it as UTF-8" ;;
    esac
    sf_names=' '
    while :; do
        sf_skip "$sf_spaces$sf_cr$sf_lf"
        case $sf_rest in
            '') break ;;
            "$sf_bom"*)
                sf_rest=${sf_rest#"$sf_bom"}
                case $sf_rest in
                    [A-Za-z_]*) sf_warn "starts with a byte order mark, so systemd ignores that line; save it without one" ;;
                esac
                continue
                ;;
            [\#\;]*)
                sf_take_until "$sf_cr$sf_lf"
                # Up to version 253, systemd takes the next line as part of this comment.
                case $sf_part$sf_lf${sf_rest%%[!"$sf_lf"A-Za-z_]*} in
                    *\\"$sf_lf$sf_lf"[A-Za-z_]*) die 2 "$1: '$sf_part': a comment before a setting must not end with a backslash" ;;
                esac
                continue
                ;;
        esac
        sf_take_until "=$sf_cr$sf_lf"
        sf_trim_part
        sf_name=$sf_part
        # systemd skips such a line. It may be a security setting, so a node does not start without it.
        case $sf_name=${sf_rest%%[!=]*} in
            [!A-Za-z_]* | *[!A-Za-z0-9_=]* | "$sf_name=")
                die 2 "$1: '$sf_name': expected QUORUMLOG_NAME=value, or # and a comment"
                ;;
        esac
        sf_rest=${sf_rest#=}
        sf_take_value
        case $sf_names in
            *" $sf_name "*)
                if eval "[ \"\$sf_of_$sf_name\" != \"\$sf_value\" ]"; then
                    sf_warn "sets $sf_name more than once; the last value wins"
                fi
                ;;
            *) sf_names="$sf_names$sf_name " ;;
        esac
        eval "sf_of_$sf_name=\$sf_value"
    done
    for sf_name in $sf_names; do
        eval "[ -n \"\${$sf_name+set}\" ] || export $sf_name=\"\$sf_of_$sf_name\""
    done
}

# FILE DIRECTORY: ends the start if versions up to 0.2 read another data directory from the file, and that one holds a log.
# They took the first such line, with its spaces and quotes.
refuse_moved_data_dir() {
    while IFS= read -r sf_line || [ -n "$sf_line" ]; do
        sf_line=${sf_line#"$sf_bom"}
        case $sf_line in
            QUORUMLOG_DATA_DIR=?*) break ;;
        esac
    done <"$1"
    sf_old=${sf_line#QUORUMLOG_DATA_DIR=}
    sf_old=${sf_old%"$sf_cr"}
    [ -n "$sf_old" ] && [ "$(readlink -f -- "$sf_old")/" != "$(readlink -f -- "$2")/" ] || return 0
    for sf_log in "$sf_old"/*.cq4; do
        [ ! -e "$sf_log" ] || die 2 "$1: QUORUMLOG_DATA_DIR is '$2', but earlier versions read it as '$sf_old'," \
            "which holds a log; keep only one such line, with the right directory in single quotes"
    done
}
