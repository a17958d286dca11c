name: test
on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

# A new push to a branch cancels the runs for earlier pushes.
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  linux:
    name: Linux, Node ${{ matrix.node }}
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        # The oldest and newest Node versions run everything. The others only run the suites on our solutions, since the rest
        # (eslint, types, prettier, planted bugs) barely depends on the Node version and takes most of the time.
        include:
          - { node: 20, run: npm test }
          - { node: 22, run: npx vitest run --project reference }
          - { node: 24, run: npx vitest run --project reference }
          - { node: 26, run: npm test }
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: npm ci --no-fund --no-audit
      - run: ${{ matrix.run }}

  # Untested: this job has never run, and the workshop has not been tried on macOS or Windows, so a failure here does
  # not fail the workflow. Once the job passes, remove `continue-on-error`.
  others:
    name: ${{ matrix.os }}, projects 1 to 9
    runs-on: ${{ matrix.os }}
    continue-on-error: true
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci --no-fund --no-audit
      - name: Run the suites on our solutions
        shell: bash
        run: |
          failed=""
          for n in 1 2 3 4 5 6 7 8 9; do
            npx workshop test $n --subject solutions || failed="$failed $n"
          done
          if [ -n "$failed" ]; then
            echo "Failed projects:$failed"
            exit 1
          fi
