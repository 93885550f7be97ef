# shellcheck shell=bash
cd "$BACKUPS" || exit
rm -f -- *.backup.part
file=$(date -u +%Y%m%dT%H%M%SZ).backup
raft-lock backup "$file" ${CA:+--ca "$CA"}
ln -sfn "$file" latest
# Only a backup that has succeeded displaces older ones.
printf '%s\n' [0-9]*Z.backup | head -n "-$KEEP" | xargs -r rm --
