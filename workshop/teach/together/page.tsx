/** Formats the results of `workshop together` as a page for a projector. */
import { formatPage } from "../grade/out/page.tsx"
import { inAnotherLanguage, type StudentOutcome } from "./together.ts"

export interface Cluster extends Pick<StudentOutcome, "verdict"> {
  readonly title: string
  /** The owner of each server, from n1 on: a student's name, or `null` for the reference solution. */
  readonly owners: readonly (string | null)[]
}

export function resultOf({ verdict }: Cluster): "pass" | "todo" | "fail" {
  if (verdict === null) return "pass"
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
  if (verdict === null) return "no violation"
  return typeof verdict === "string" ? verdict : `${verdict.property}: ${withOwners(verdict.what, cluster)}`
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
    if (typeof verdict !== "object" || verdict === null) return null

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
