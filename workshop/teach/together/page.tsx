/** Formats the results of `workshop together` as a page for a projector. */
import { safetyConsequences } from "../../course/safety.ts"
import { count } from "../../lib/text/style.ts"
import { formatPage } from "../grade/out/page.tsx"
import { inAnotherLanguage, isPass, tooLittleIn, type StudentOutcome } from "./together.ts"

export interface Cluster extends Pick<StudentOutcome, "verdict"> {
  readonly title: string
  /** The owner of each server, from n1 on: a student's name, or `null` for the reference solution. */
  readonly owners: readonly (string | null)[]
}

export function resultOf({ verdict }: Cluster): "pass" | "todo" | "fail" {
  if (isPass(verdict)) return "pass"
  const wasNotTried = verdict === "not started" || verdict === "not finished" || verdict === inAnotherLanguage
  return wasNotTried ? "todo" : "fail"
}

/**
 * Adds the owners to the servers' names in a text: `n1 and n2 both led` becomes `ann's n1 and the reference's n2 both
 * led`.
 */
function withOwners(text: string, { owners }: Cluster): string {
  return text.replace(/\bn(\d)\b/g, (id, n: string) => {
    const owner = owners[Number(n) - 1]
    if (owner === undefined) return id
    return owner === null ? `the reference's ${id}` : `${owner}'s ${id}`
  })
}

export function describeVerdict(cluster: Cluster): string {
  const { verdict } = cluster
  if (typeof verdict === "string") return verdict
  if (verdict.kind === "violation") return `${verdict.property}: ${withOwners(verdict.what, cluster)}`
  if (verdict.kind === "unsafe") {
    return `unsafe, since it fails test ${verdict.test}. ${safetyConsequences[verdict.test]}`
  }

  const tried = `${count(verdict.schedules, "schedule")} of ${count(cluster.owners.length, "server")}`
  const tooLittle = tooLittleIn(verdict)
  if (tooLittle === undefined) return `no violation in ${tried}`

  const note = cluster.owners.includes(null) ? ". What the reference's servers do does not count" : ""
  return `too little was tested in ${tried}: ${tooLittle}${note}`
}

/** Each result has an icon as well as a colour. The colours are those of the report. */
const styles = {
  pass: { icon: "✔", className: "done" },
  fail: { icon: "✘", className: "unsafe" },
  todo: { icon: "·", className: "nothing" },
}

export function formatTogetherPage(clusters: readonly Cluster[]): string {
  const rows = clusters.map((cluster) => {
    const { icon, className } = styles[resultOf(cluster)]
    return (
      <tr>
        <th scope="row">{cluster.title}</th>
        <td class={className}>
          {icon} {describeVerdict(cluster)}
        </td>
      </tr>
    )
  })

  const traces = clusters.map((cluster) => {
    const { verdict, owners } = cluster
    if (typeof verdict === "string" || verdict.kind !== "violation") return null

    const servers = withOwners(owners.map((_, i) => `n${i + 1}`).join(", "), cluster)
    return (
      <>
        <h2>{servers}</h2>
        <pre>{verdict.trace}</pre>
      </>
    )
  })

  return formatPage(
    "The class's cluster",
    <>
      <table class="scores wall sentences">{rows}</table>
      {traces}
    </>,
  )
}
