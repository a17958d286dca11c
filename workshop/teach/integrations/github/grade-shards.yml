# Runs a course's submissions on eight of GitHub's machines, and commits the results. See docs/teach/large-classes.md.
# Put it in your course folder as .github/workflows/grade-shards.yml. That repository must be private, since it has the
# students' work. Set its variable WORKSHOP_REPOSITORY to a public copy of the workshop (OWNER/NAME), and
# WORKSHOP_COMMIT to the full hash of the commit that `suites` names in course.yaml.
name: Grade
on: workflow_dispatch
concurrency: grade
jobs:
  shard:
    if: github.event.repository.private
    runs-on: ubuntu-latest
    # A trusted submission runs outside the sandbox, so this job gets no token that could write.
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    steps:
      - uses: actions/checkout@v7
        with:
          repository: ${{ vars.WORKSHOP_REPOSITORY }}
          ref: ${{ vars.WORKSHOP_COMMIT }}
          persist-credentials: false
          path: workshop
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          path: course
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      # Ubuntu 24.04 refuses bubblewrap its namespaces, unless this restriction is lifted.
      - run: |
          sudo apt-get update
          sudo apt-get install -y bubblewrap
          sudo sysctl --ignore --write kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm ci --no-audit --no-fund
        working-directory: workshop
      - run: npx workshop grade --course ../course --shard "$SHARD" --require-bubblewrap
        working-directory: workshop
        timeout-minutes: 240
        env:
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
      # What a shard has finished is kept even if it fails, runs out of time or is cancelled.
      - if: always()
        run: |
          mkdir ../new
          git ls-files -z --others --modified --exclude-standard results |
            xargs --null --no-run-if-empty cp --parents --target-directory ../new
        working-directory: course
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: shard-${{ matrix.shard }}
          path: new/results
          if-no-files-found: ignore
          overwrite: true
          retention-days: 1

  merge:
    needs: shard
    if: always() && github.event.repository.private
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with:
          path: course
      # Whatever a shard has uploaded goes into results/, so it cannot change the settings or git's own files.
      - uses: actions/download-artifact@v8
        with:
          path: course/results
          merge-multiple: true
      - run: |
          git config user.name "Grading workflow"
          git config user.email "grading@example.invalid"
          git add --all
          git diff --cached --quiet || git commit --message "Add results"
          git pull --rebase
          git push
        working-directory: course
