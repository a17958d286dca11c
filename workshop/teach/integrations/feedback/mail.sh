#!/bin/sh
# Emails each student their feedback. It needs a working `mail` command.
# Usage: sh mail.sh course/out [--send]. Without --send, it only lists the addresses, which are those in the roster.
set -eu
grades=${1:?expected the folder course/out}
case ${2:-} in "" | --send) ;; *) echo "$2: expected --send" >&2; exit 2 ;; esac
. "$(dirname "$0")/require-final.sh"
addresses=$grades/addresses.tsv
lines=$(tr -d '\r' < "$addresses" | grep .)
tab=$(printf '\t')
# Every line is checked first, so that nobody gets two emails when you run this again.
printf '%s\n' "$lines" | while IFS=$tab read -r name address; do
  [ -f "$grades/students/$name/feedback.md" ] || { echo "$addresses: no folder \"$name\" in $grades/students" >&2; exit 1; }
  case $address in [!-]*@*) ;; *) echo "\"$name\" has no email address: add it to roster.csv, and run grade" >&2; exit 1 ;; esac
done
if [ -z "${2:-}" ]; then
  printf '%s\n' "$lines"
  echo "Nothing was sent. To email each of these students their feedback, add --send"
  exit 0
fi
printf '%s\n' "$lines" | while IFS=$tab read -r name address; do
  mail -s "Raft: your feedback" "$address" < "$grades/students/$name/feedback.md"
  echo "sent to $address"
done
