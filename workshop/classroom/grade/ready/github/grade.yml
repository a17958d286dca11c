# Grades a student's work on every push, and shows the feedback in the run's summary. See docs/teach/grading.md.
# Add this file to the student's repository as .github/workflows/grade.yml, and set the variable WORKSHOP_REPOSITORY
# to a public copy of the whole workshop (OWNER/NAME). It uses no secrets, since anyone who can push can print
# whatever a workflow receives.
name: Grade
on: [push, workflow_dispatch]
permissions:
  contents: read
jobs:
  grade:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - name: Check the setup
        if: vars.WORKSHOP_REPOSITORY == ''
        run: |
          echo "::error::Set the repository variable WORKSHOP_REPOSITORY to a public copy of the whole workshop (OWNER/NAME)"
          exit 1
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
          node-version: 24
      - run: npm ci --no-audit --no-fund
        working-directory: workshop
      - name: Grade
        working-directory: workshop
        # Python and Go need --trust, and this machine is the student's own.
        # The step fails only if something could not be graded.
        run: |
          trust=""
          if [ -d ../submissions/student/projects/python ] || [ -d ../submissions/student/projects/go ]; then trust=--trust; fi
          npx workshop grade ../submissions --projects 1-7 --on reference --out ../grades $trust
      - name: Feedback
        if: ${{ !cancelled() && hashFiles('grades/students/student/feedback.md') != '' }}
        run: cat grades/students/student/feedback.md >> "$GITHUB_STEP_SUMMARY"
