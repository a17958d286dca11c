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
    timeout-minutes: 240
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
      - run: npm ci --no-audit --no-fund
        working-directory: workshop
      - run: npx workshop grade --course ../course --shard "$SHARD"
        working-directory: workshop
        env:
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
      # What a shard has finished is kept even if some of its submissions could not be graded.
      - if: ${{ !cancelled() }}
        run: git ls-files --others --exclude-standard results | tar --create --file "../shard-$SHARD.tar" --files-from -
        working-directory: course
        env:
          SHARD: ${{ matrix.shard }}
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v4
        with:
          name: shard-${{ matrix.shard }}
          path: shard-*.tar
          retention-days: 1

  merge:
    needs: shard
    if: ${{ !cancelled() && github.event.repository.private }}
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with:
          path: course
      - uses: actions/download-artifact@v4
        with:
          merge-multiple: true
      - run: |
          for shard in ../shard-*.tar; do tar --extract --file "$shard"; done
          git config user.name "Grading workflow"
          git config user.email "grading@example.invalid"
          git add --all
          git diff --cached --quiet || git commit --message "Add results"
          git pull --rebase
          git push
        working-directory: course
