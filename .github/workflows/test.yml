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
          - { node: 20, run: npm test && npm run check }
          - { node: 22, run: npx vitest run --project ours }
          - { node: 24, run: npx vitest run --project ours }
          - { node: 26, run: npm test && npm run check }
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - uses: actions/setup-go@v6 # for the tests of --mit
        with:
          go-version: "1.26"
          cache: false
      - run: npm ci --no-fund --no-audit
      - run: ${{ matrix.run }}

  # Untested: this job has never run on GitHub; its commands have only been tried under Wine and on Linux. So a failure here does
  # not fail the workflow. Once the job passes, remove `continue-on-error`.
  others:
    name: ${{ matrix.os }}, all projects
    runs-on: ${{ matrix.os }}
    continue-on-error: true
    timeout-minutes: 45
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
      - run: npx workshop kit ../kit
      - run: node .ci/student.js
      - run: npm ci --no-fund --no-audit
        working-directory: ../kit
      - run: node .ci/student.js ../kit
