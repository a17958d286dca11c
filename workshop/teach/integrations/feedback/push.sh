#!/bin/sh
# Pushes each student's feedback to the branch `graded-feedback` of their own repository, replacing what is there. In a
# shared repository, everyone could read it.
# Usage: sh push.sh course/out CLONES [--send], where CLONES is the folder of clones that you collect from. Without
# --send, it only lists the repositories. This runs git in each clone, so use it only on those that you have made.
set -eu
grades=${1:?expected the folder course/out}
clones=${2:?expected the folder with the clones}
send=${3:-}
case $send in "" | --send) ;; *) echo "$send: expected --send" >&2; exit 2 ;; esac
. "$(dirname "$0")/require-final.sh"
tab=$(printf '\t')
shared=$(for folder in "$clones"/*/; do git -C "$folder" remote get-url origin; done | sort | uniq -d)
[ -z "$shared" ] || { echo "$shared: several students share this repository, and could read each other's feedback. Use mail.sh" >&2; exit 1; }
status=0
# Each line has the name of a student's folder, and that of the clone which their latest work came from.
while IFS=$tab read -r student name; do
  folder=$clones/$name
  [ -d "$folder/.git" ] || { echo "$student: $folder is not a clone" >&2; status=1; continue; }
  [ -n "$send" ] || { printf '%s\t%s\n' "$student" "$(git -C "$folder" remote get-url origin)"; continue; }
  file=$(git -C "$folder" hash-object -w --stdin < "$grades/students/$student/feedback.md")
  tree=$(printf '100644 blob %s\tfeedback.md\n' "$file" | git -C "$folder" mktree)
  commit=$(git -C "$folder" commit-tree -m "Feedback" "$tree")
  git -C "$folder" push --force origin "$commit:refs/heads/graded-feedback" < /dev/null ||
    { echo "$student: the feedback was not pushed" >&2; status=1; }
done < "$grades/clones.tsv"
cut -f 1 "$grades/addresses.tsv" | while IFS= read -r student; do
  cut -f 1 "$grades/clones.tsv" | grep -qxF -e "$student" ||
    echo "$student has no repository of their own, so send them their feedback in another way" >&2
done
[ -n "$send" ] || echo "Nothing was pushed. To push each of these students their feedback, add --send"
exit $status
