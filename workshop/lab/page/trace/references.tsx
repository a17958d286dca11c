/** Where to read on from a step: the functions that decided it, and the rules of the specs. */
import { formatLocation } from "../../../lib/location.ts"
import { editor } from "../../../web/page/common.ts"
import { Prose } from "../../../web/prose.tsx"
import type { Citation } from "../../trace/reasons.ts"
import { formatCitation } from "../../verdict/wording.ts"
import type { LabProps } from "../lab-session.ts"

export function Functions({ view, names }: Pick<LabProps, "view"> & { readonly names: readonly string[] }) {
  const isMistake = view.findings.mistake?.at === view.at

  return [...new Set(names)].map((name) => {
    const located = view.replay.functions[name]
    const location = located && formatLocation(located)
    const label = (
      <code key={name} title={location}>
        {name}
        {isMistake && location !== undefined && <span class="soft"> {location}</span>}
      </code>
    )
    if (!editor || !located || view.raft !== "mine") return label

    return (
      <button key={name} class="function" onClick={() => editor?.show(located)}>
        {label}
      </button>
    )
  })
}

type WithSession = Pick<LabProps, "session">

function RuleLink({ session, citation }: WithSession & { readonly citation: Citation }) {
  const rule = session.data.rules[`${citation.project}.${citation.rules[0] ?? 0}`]
  const text = formatCitation(citation).replace("project", "Project")
  if (!rule) return <span>{text}</span>

  return (
    <a href={`../${rule.address}`} target="_blank">
      {text}
    </a>
  )
}

/** One link for each project that the citations name. */
export function RuleLinks({ session, citations }: WithSession & { readonly citations: readonly Citation[] }) {
  const projects = new Set(citations.filter(({ rules }) => rules.length > 0).map(({ project }) => project))

  return [...projects].map((project) => {
    const rules = citations.filter((citation) => citation.project === project).flatMap((citation) => citation.rules)
    return <RuleLink key={project} session={session} citation={{ project, rules: [...new Set(rules)] }} />
  })
}

const maxQuotedRules = 2

export function QuotedRules({ session, citation: { project, rules } }: WithSession & { readonly citation: Citation }) {
  return rules.slice(0, maxQuotedRules).map((rule) => {
    const text = session.data.rules[`${project}.${rule}`]?.text
    if (text === undefined) return null

    return (
      <p class="rule" key={rule}>
        <b>Rule {rule}.</b> <Prose text={text} />
      </p>
    )
  })
}
