#!/bin/sh
# Emails each student their feedback. It needs a working `mail` command.
# Usage: sh mail.sh GRADES [ADDRESSES], where each line of the file ADDRESSES has the name of a folder in
# GRADES/students, a tab, and an email address. The default is GRADES/addresses.tsv. If addresses are missing there,
# fill in a copy of it.
set -eu
grades=${1:?expected the folder with the grades}
addresses=${2:-$grades/addresses.tsv}
lines=$(tr -d '\r' < "$addresses" | grep .)
tab=$(printf '\t')
# Every line is checked first, so that nobody gets two emails when you run this again.
printf '%s\n' "$lines" | while IFS=$tab read -r name address; do
  [ -f "$grades/students/$name/feedback.md" ] || { echo "$addresses: no folder \"$name\" in $grades/students" >&2; exit 1; }
  case $address in [!-]*@*) ;; *) echo "$addresses: \"$name\" has no email address" >&2; exit 1 ;; esac
done
printf '%s\n' "$lines" | while IFS=$tab read -r name address; do
  mail -s "Raft: your feedback" "$address" < "$grades/students/$name/feedback.md"
done
