# Stops a script unless the feedback in the folder $grades is final. `grade` writes pending.txt there last.
refuse() { echo "Nothing was sent: $1" >&2; exit 1; }
[ -f "$grades/pending.txt" ] || refuse "$grades has no finished run. Run: npx workshop grade"
for input in course.yaml roster.csv comments tests bugs submissions results; do
  [ -e "$grades/../$input" ] || continue
  changed=$(find -H "$grades/../$input" -cnewer "$grades/pending.txt")
  [ -z "$changed" ] || refuse "$input has changed since the feedback was written. Run: npx workshop grade"
done
[ ! -s "$grades/pending.txt" ] || refuse "these students have a pending score. To see why, run: npx workshop grade
$(cat "$grades/pending.txt")"
