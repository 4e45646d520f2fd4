#!/bin/sh
# container.sh ROOT JAVA PROGRAM DATA SECRET USER:GROUP GROUPS COMMAND...: runs a command in a file system as the image's:
# read-only but for /data, with Java and the program where the image has them, the secret in /tls, and the rest from this
# machine. In a mount namespace of its own only.
set -eu
root=$1 java=$2 program=$3 data=$4 secret=$5 user=$6 groups=$7
shift 7

mount -t tmpfs -o mode=755 container "$root"
for place in /*; do
    case $place in
        /bin | /dev | /etc | /lib* | /proc | /sbin | /sys | /usr)
            if [ -L "$place" ]; then
                cp -P "$place" "$root$place"
            else
                mkdir "$root$place"
                mount --rbind "$place" "$root$place"
            fi
            ;;
    esac
done
bind() {
    mkdir -p "$root$2"
    mount --bind "$1" "$root$2"
}
bind "$java" /opt/java/openjdk
bind "$program" /opt/quorumlog
bind "$data" /data
bind "$secret" /tls
mkdir "$root/tmp"
mount -o remount,ro "$root"
# shellcheck disable=SC2016 # The inner shell expands it.
exec chroot --userspec="$user" --groups="$groups" "$root" sh -c 'cd /data && exec "$@"' sh "$@"
