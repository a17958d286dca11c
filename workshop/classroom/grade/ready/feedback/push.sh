#!/bin/sh
# Pushes each student's feedback to the branch `feedback` of their own repository. In a shared repository, everyone could read it.
# Usage: sh push.sh GRADES SUBMISSIONS, where the folder SUBMISSIONS has a clone for each student.
set -eu
grades=${1:?expected the folder with the grades}
submissions=${2:?expected the folder with the clones}
for folder in "$submissions"/*; do
  file=$(git -C "$folder" hash-object -w --stdin < "$grades/students/$(basename "$folder")/feedback.md")
  tree=$(printf '100644 blob %s\tfeedback.md\n' "$file" | git -C "$folder" mktree)
  commit=$(git -C "$folder" commit-tree -m "Feedback" "$tree")
  git -C "$folder" push --force origin "$commit:refs/heads/feedback"
done
