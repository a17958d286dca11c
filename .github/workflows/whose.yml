# Decides whether this is the course's own repository or a student's copy.
#
# A student's copy has our workflows too, but they check the course and not the student's work. So they are skipped in a
# fork, and wherever somebody has written in projects/. They always run for a pull request from another repository, and
# if the repository has the variable WORKSHOP_CHECKS with the value `always`.
name: whose
on:
  workflow_call:
    outputs:
      isCourse:
        value: ${{ jobs.look.outputs.isCourse }}

jobs:
  look:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    outputs:
      isCourse: >-
        ${{ vars.WORKSHOP_CHECKS == 'always'
        || (github.event_name == 'pull_request' && github.event.pull_request.head.repo.full_name != github.repository)
        || (!github.event.repository.fork && steps.projects.outputs.isCourse != 'false') }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci --no-fund --no-audit
      - id: projects
        run: node workshop/maintenance/whose-repository.ts >> "$GITHUB_OUTPUT"
