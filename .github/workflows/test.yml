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
  whose:
    uses: ./.github/workflows/whose.yml

  linux:
    needs: whose
    if: needs.whose.outputs.isCourse == 'true'
    name: Linux, Node ${{ matrix.node }}, ${{ matrix.run }}
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        # The oldest and newest Node versions run everything, in jobs side by side. The others only run `npm test`,
        # since the rest barely depends on the Node version and takes most of the time.
        node: [20, 26]
        run: [npm test, "npm run test:e2e", npm run check]
        include:
          - { node: 22, run: npm test }
          - { node: 24, run: npm test }
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: npm ci --no-fund --no-audit
      # Ubuntu 24.04 refuses bubblewrap its namespaces, unless this restriction is lifted.
      - if: matrix.run == 'npm run test:e2e'
        run: |
          sudo apt-get update
          sudo apt-get install -y bubblewrap
          sudo sysctl --ignore --write kernel.apparmor_restrict_unprivileged_userns=0
      - run: ${{ matrix.run }}

  # Untested: this job has never run on GitHub; its commands have only been tried under Wine and on Linux. So a failure
  # here does not fail the workflow. Once the job passes, remove `continue-on-error`.
  others:
    needs: whose
    if: needs.whose.outputs.isCourse == 'true'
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
      - run: npm start # installs the packages, as it does for a student
      - run: npx workshop kit ../kit
      - run: node .ci/student.js
      - run: npm start
        working-directory: ../kit
      - run: node .ci/student.js ../kit
