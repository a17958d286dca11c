import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { escapeHtml, formatPage } from "../classroom/grade/html-reports.ts"
import { findSubmissions } from "../classroom/grade/find-submissions.ts"
import { tryTogether, type Outcome } from "../classroom/together/together.ts"
import { scratch } from "../lib/stages.ts"
import { print } from "../lib/text/output.ts"
import { bold, formatList, mark } from "../lib/text/style.ts"
import { requireCage } from "../run/cage/cage.ts"

/** `workshop together`: runs a class's servers in one cluster and writes a page showing which of them violated a property. */
export async function together(path: string): Promise<void> {
  requireCage("together")
  const { submissions } = findSubmissions(path)
  const outcomes: Outcome[] = []
  const { members, verdict } = await tryTogether(submissions, 1000, (outcome) => {
    outcomes.push(outcome)
    print(`${markOf(outcome)} ${outcome.student}: ${describe(outcome)}`)
  })
  if (members.length > 1) {
    const cluster = { student: `one cluster of ${formatList(members)}`, verdict }
    outcomes.push(cluster)
    print(`${markOf(cluster)} ${bold(cluster.student)}: ${describe(cluster)}`)
  }
  const rows = outcomes.map(
    (each) => `<tr><th>${escapeHtml(each.student)}</th><td>${escapeHtml(describe(each))}</td></tr>`,
  )
  const stories = outcomes.flatMap(({ student, verdict }, i) => {
    const servers = i < submissions.length ? `n1 is ${student}, n2 and n3 are ours` : `${student} (n1 first)`
    return typeof verdict === "object" && verdict
      ? [`<h2>${escapeHtml(servers)}</h2><pre>${escapeHtml(verdict.story)}</pre>`]
      : []
  })
  mkdirSync(scratch, { recursive: true })
  const file = join(scratch, "together.html")
  writeFileSync(
    file,
    formatPage("The class's cluster", `<table class="wall">${rows.join("\n")}</table>${stories.join("\n")}`),
  )
  print(`\n${bold(file)}`)
}

function describe({ verdict }: Outcome): string {
  if (verdict === null) return "no violation"
  return typeof verdict === "string" ? verdict : `${verdict.property}: ${verdict.what}`
}

const markOf = ({ verdict }: Outcome): string =>
  verdict === null ? mark.pass : verdict === "not started" ? mark.todo : mark.fail
