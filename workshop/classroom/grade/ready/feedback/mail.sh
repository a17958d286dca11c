#!/bin/sh
# Emails each student their feedback. It needs a working `mail` command.
# Usage: sh mail.sh GRADES ADDRESSES, where each line of the file ADDRESSES has a name, a tab, and an email address.
set -eu
grades=${1:?expected the folder with the grades}
addresses=${2:?expected a file with names and addresses}
while IFS="$(printf '\t')" read -r name address; do
  mail -s "Raft: your feedback" "$address" < "$grades/students/$name/feedback.md"
done < "$addresses"
