#!/bin/sh
# Pushes each student's feedback to the branch `feedback` of their own repository. In a shared repository, everyone
# could read it.
# Usage: sh push.sh GRADES SUBMISSIONS, where the folder SUBMISSIONS has a clone for each student.
set -eu
grades=${1:?expected the folder with the grades}
submissions=${2:?expected the folder with the clones}
shared=$(for folder in "$submissions"/*/; do git -C "$folder" remote get-url origin; done | sort | uniq -d)
[ -z "$shared" ] || { echo "$shared: several students share this repository, and could read each other's feedback. Use mail.sh" >&2; exit 1; }
for folder in "$submissions"/*/; do
  name=$(basename "$folder")
  # A student's folder in GRADES can have another name than their clone, so the feedback is found by its heading.
  feedback=
  for each in "$grades"/students/*/feedback.md; do
    heading=$(head -n 1 "$each")
    [ "${heading%: *}" = "# $name" ] || continue
    [ -z "$feedback" ] || { echo "$name: both $feedback and $each have this name" >&2; exit 1; }
    feedback=$each
  done
  [ -n "$feedback" ] || { echo "$name: no feedback in $grades/students; grade $submissions first" >&2; exit 1; }
  file=$(git -C "$folder" hash-object -w --stdin < "$feedback")
  tree=$(printf '100644 blob %s\tfeedback.md\n' "$file" | git -C "$folder" mktree)
  commit=$(git -C "$folder" commit-tree -m "Feedback" "$tree")
  git -C "$folder" push --force origin "$commit:refs/heads/feedback"
done
