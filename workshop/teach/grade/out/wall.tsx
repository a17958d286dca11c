/** Formats `wall.html`, which everyone can see. It shows each student's progress, and no scores or failed tests. */
import { loadErrorIn } from "../run/test-records.ts"
import type { Gradebook } from "../score/gradebook.ts"
import { isDone, type ProjectScore } from "../score/project-score.ts"
import { isNotStarted } from "../score/unbegun.ts"
import { formatPage } from "./page.tsx"
import { formatCap } from "./safety.ts"
import { formatProjectHeading } from "./sentences.ts"
import { formatPassed } from "./test-counts.ts"

export function formatWallPage({ projects, rows }: Gradebook): string {
  const table = (
    <table class="scores wall">
      <tr>
        <th>Student</th>
        {projects.map(({ stage }) => (
          <th>{formatProjectHeading(stage)}</th>
        ))}
      </tr>
      {rows.map((row) => (
        <tr>
          <th scope="row">{row.student.student}</th>
          {row.projects.map((score) => (
            <WallCell score={score} />
          ))}
        </tr>
      ))}
    </table>
  )
  return formatPage("Class progress", table, { isLive: true })
}

/** Progress does not depend on when the work came, so it needs no decision. */
function WallCell({ score }: { readonly score: ProjectScore }) {
  const verdicts = score.submissions.flatMap(({ standing }) => ("verdict" in standing ? standing.verdict : []))
  const verdict = verdicts.toSorted((a, b) => a.share - b.share).at(-1)

  if (!verdict || isNotStarted(verdict)) return <td class="nothing">–</td>
  if (loadErrorIn(verdict.tests) !== undefined) return <td class="does-not-load">does not load</td>
  if (isDone(verdict)) return <td class="done">✔ done</td>

  return (
    <td class={verdict.tests.some(({ unsafe }) => unsafe) ? "unsafe" : "unfinished"}>
      {formatPassed(verdict.tests)} tests <small>{formatCap(verdict)}</small>
    </td>
  )
}
