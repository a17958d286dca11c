# Add this to the student's repository as .github/workflows/classroom.yml. It grades their work on every push. See
# docs/grading.md. Set the variable WORKSHOP_REPOSITORY to a public copy of the whole workshop (OWNER/NAME). It deliberately uses
# no secrets, since anyone who can push can also print every secret that a workflow receives.
name: Autograding Tests
on: [push, workflow_dispatch]
permissions:
  contents: read
jobs:
  run-autograding-tests: # GitHub Classroom looks for this job name, and for the titles of the notices
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          repository: ${{ vars.WORKSHOP_REPOSITORY }}
          persist-credentials: false
          path: workshop
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          path: submissions/student
      - uses: actions/setup-node@v7
        with:
          node-version: 22
      - run: npm ci --no-audit --no-fund
        working-directory: workshop
      - run: npx workshop grade ../submissions --stages 1-7 --on reference --out ../grades
        working-directory: workshop
      - run: cat grades/students/student/feedback.md >> "$GITHUB_STEP_SUMMARY"
      - name: Points
        run: |
          results=grades/students/student/results.json
          max='([.tests[].max_score] | add | round)'
          jq -r "\"::notice title=Autograding complete::Points \(.score)/\($max)\"" $results
          jq -r "\"::notice title=Autograding report::\({totalPoints: .score, maxPoints: $max} | tojson)\"" $results
          jq -e '.score > 0' $results > /dev/null # fails the run if no points were earned
