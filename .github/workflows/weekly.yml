# Untested: this workflow has never run on GitHub. We have only run its commands by hand (`soak` for a few minutes).
name: weekly
on:
  schedule:
    - cron: "0 3 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  whose:
    uses: ./.github/workflows/whose.yml

  # What `.ci/run` leaves out: see docs/contributing/testing.md.
  left-out-of-ci:
    needs: whose
    if: needs.whose.outputs.isCourse == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          fetch-depth: 0 # one test checks out the last release
      - uses: actions/setup-node@v7
        with:
          node-version: 20 # `.ci/run` runs the suites' optional tests only on the newest Node
          cache: npm
      - run: npm ci --no-fund --no-audit
      - run: npm run test:weekly

  soak:
    needs: whose
    if: needs.whose.outputs.isCourse == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci --no-fund --no-audit
      - run: npm run soak -- --project 11 --minutes 30

  # Measures how often the first failure leads to a planted bug, in projects 4 to 7 and in a sample of the others.
  diagnosis:
    needs: whose
    if: needs.whose.outputs.isCourse == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci --no-fund --no-audit
      - run: npm run bench diagnosis-all

  # `npm run test:e2e` runs only a few tests from each suite for these languages.
  languages:
    needs: whose
    if: needs.whose.outputs.isCourse == 'true'
    name: projects in ${{ matrix.language }}
    runs-on: ubuntu-latest
    timeout-minutes: 15
    strategy:
      fail-fast: false
      matrix:
        include:
          - { language: python, projects: 1 2 4 5 6 7 10 }
          - { language: go, projects: 4 5 6 7 }
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci --no-fund --no-audit
      - run: for n in ${{ matrix.projects }}; do npx workshop start $n --language ${{ matrix.language }}; done
      - run: cp solutions/${{ matrix.language }}/* projects/${{ matrix.language }}/
      - run: for n in ${{ matrix.projects }}; do npx workshop test $n || exit 1; done

  kit-and-types:
    needs: whose
    if: needs.whose.outputs.isCourse == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci --no-fund --no-audit
      - run: npx workshop kit ../kit --site ../site
      - run: npx eslint -c eslint.types.config.js .
      - run: npx quint test docs/tla/Figure8.qnt --backend=typescript --max-samples=10 --seed=1
