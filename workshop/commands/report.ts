import { furtherRules, passedOf, formatProgress } from "../lib/core.ts"
import { passes, nextToFix, splitOutcome, type CheckOutcome, type Outcome, isWrong } from "../run/outcome.ts"
import { chosenRoute, stagesOnRoute, type Route } from "../lib/routes.ts"
import { readSpec, type Spec } from "../lib/spec.ts"
import { type CheckInfo, type Failure, detailsOf } from "../suite/protocol.ts"
import { bold, clip, columns, count, cyan, dim, green, mark, red, wrap, yellow } from "../lib/text/style.ts"
import type { EarlierProjects } from "../run/code-source.ts"
import { importedStages, placeOf } from "../lib/files.ts"
import { isDone } from "../run/progress.ts"
import type { Listener, Part, Session } from "../run/test-session.ts"
import { folder, type Stage, titleOf } from "../lib/stages.ts"
import { outputPrinter, print } from "../lib/text/output.ts"
import { describeFallback } from "./start.ts"
import type { TypeProblem } from "../run/type-check.ts"

/** Formats the first failure in full, or the reason the files do not load. */
export function formatFirstFailure(outcome: Outcome): string {
  const first = passes(outcome) ? undefined : nextToFix(outcome) // optional parts may be left unwritten
  if (!first?.failure) return ""
  if (!doesNotLoad(outcome)) return formatCheck(first, readSpec(outcome.stage))
  return `${mark.fail} ${red(wrap(first.failure.summary, 2))}\n  ${dim("No check could run.")}`
}

/** Whether all checks fail with the same message, as when the project does not load. */
export function doesNotLoad({ checks }: Outcome): boolean {
  const summaries = new Set(checks.map(({ failure }) => failure?.summary))
  const [kind] = checks.map(({ failure }) => failure?.kind)
  return checks.length > 1 && summaries.size === 1 && kind !== undefined && kind !== "not-written"
}

/** Prints each group of checks as soon as it is complete. If none of a group's code is written yet, the group is shown on one line. */
export function progressPrinter(stage: Stage): Listener {
  const further = furtherRules(readSpec(stage))
  const groups: CheckInfo[][] = []
  let shown = 0
  const decided = new Map<string, CheckOutcome>()
  /** The first check that failed for each reason. */
  const reasons = new Map<string, string>()
  const goesFurther = ({ rules }: CheckInfo): boolean => rules.some((rule) => further.has(rule))

  const printCheck = ({ id, title, failure }: CheckOutcome, part: string): void => {
    const todo = failure?.kind === "not-written"
    const sign = failure ? (todo ? mark.todo : mark.fail) : mark.pass
    const known = failure && !todo ? reasons.get(reasonOf(failure)) : undefined
    const same = known === undefined ? "" : dim(` (same as ${known})`)
    print(`  ${sign} ${id.padEnd(7)}${wrap(title + part + same, 11)}`)
    if (!failure || todo || known !== undefined) return
    reasons.set(reasonOf(failure), id)
    print(dim(" ".repeat(11) + wrap(clip(formatOneLine(failure), 3 * columns() - 38), 11)))
  }
  const printGroup = (checks: readonly CheckOutcome[]): void => {
    const isOptional = checks.every(goesFurther)
    print(`\n${bold(checks[0]?.group ?? "")}${isOptional ? " (further)" : ""}`)
    const isUnwritten = checks.every(({ failure }) => failure?.kind === "not-written")
    if (isUnwritten && groups.length > 1) {
      const what = isOptional ? "optional. Until you write this part, our code is used" : "not written yet"
      print(`  ${mark.todo} ${count(checks.length, "check")}: ${what}`)
    } else for (const check of checks) printCheck(check, !isOptional && goesFurther(check) ? " (further)" : "")
  }
  const outcomesOf = (group: readonly CheckInfo[] = []): readonly CheckOutcome[] | undefined => {
    const outcomes = group.flatMap(({ id }) => decided.get(id) ?? [])
    return outcomes.length > 0 && outcomes.length === group.length ? outcomes : undefined
  }
  return {
    onOutput: outputPrinter(),
    onStart: (checks) => {
      for (const check of checks) {
        const last = groups.at(-1)
        if (last?.[0]?.group === check.group) last.push(check)
        else groups.push([check])
      }
    },
    onCheck: (check) => {
      if (check.failure?.kind === "load") return // reported once, since it is the same for every check
      decided.set(check.id, check)
      for (let next = outcomesOf(groups[shown]); next; next = outcomesOf(groups[++shown])) printGroup(next)
    },
  }
}

/** The end of the line may be cut off, so the summary comes first. */
function formatOneLine({ scenario, summary }: Failure): string {
  return scenario === undefined ? summary : `${summary} (${scenario.replaceAll("\n", "; ")})`
}

/** A key for grouping failures caused by one bug: the same error in any scenario, or the same wrong result in the same scenario. */
function reasonOf(failure: Failure): string {
  return failure.kind === "broken" ? formatOneLine(failure) : failure.summary
}

/** Formats a failure: rule, scenario, expected, got, and where to read more. */
function formatCheck({ id, title, rules, failure }: CheckOutcome, spec: Spec): string {
  if (!failure) return ""
  const isUnwritten = failure.kind === "not-written"
  const pure = spec.rules.filter(({ text }) => failure.kind === "mutated" && text.startsWith("Pure"))
  const named = [...new Set([...rules.flatMap((n) => spec.rules.filter(({ number }) => number === n)), ...pure])]
  const colours: Record<string, typeof red> = { what: isUnwritten ? yellow : red, expected: green, got: red }
  const lines = [
    ...named.map(({ number, text }) => ["rule", `${number}. ${text}`] as const),
    ...detailsOf(failure),
    ["read", named.map(({ path, line }) => `${path}:${line}`).join(", ")] as const,
  ].map(([label, text]) => `  ${dim(label.padEnd(9))} ${(colours[label] ?? String)(wrap(text, 12))}`)
  return [`${isUnwritten ? mark.todo : mark.fail} ${bold(`${id} ${title}`)}`, ...lines].join("\n")
}

function formatProgressBar(outcome: Outcome): string {
  const { core } = splitOutcome(outcome)
  const width = Math.max(0, Math.min(30, columns() - 42))
  const full = core.length === 0 ? 0 : Math.floor((passedOf(core) / core.length) * width)
  return cyan("━".repeat(full)) + dim("─".repeat(width - full))
}

/** `45 of 55 checks pass`, or `core done · further 4 of 38`. */
export function formatSummary(outcome: Outcome): string {
  const parts = splitOutcome(outcome)
  const { length } = parts.core
  return parts.further.length > 0
    ? formatProgress(parts)
    : `${passedOf(parts.core)} of ${count(length, "check")} ${length === 1 ? "passes" : "pass"}`
}

/** Shows the project under test, and whether it and the earlier projects are the student's or the reference. */
export function formatHeading({ stage, subject, on, groups }: Session): string {
  const whose = { projects: "yours", solutions: "the reference" }[subject.name] ?? subject.name
  const title = bold(titleOf(stage))
  const below = subject.kind === "projects" && on === "reference" ? ", with our earlier projects" : ""
  return `${title} ${dim(`(${whose}${below})`)}${describeEarlierProjects(stage, subject.name, on)}${describeSkippedGroups(groups)}`
}

function describeSkippedGroups(groups: readonly string[] | undefined): string {
  if (!groups) return ""
  const why = "The other groups are skipped because they test parts that only a TypeScript server has."
  return `\n${yellow("!")} ${wrap(`Your server is tested as a black box by groups ${groups.join(" and ")}. ${why}`, 2)}`
}

function describeEarlierProjects(stage: Stage, subject: string, on: EarlierProjects): string {
  if (subject !== "projects" || on === "reference") return ""
  const unfinished = importedStages(stage).filter((each) => !isDone(each))
  if (unfinished.length === 0) return ""
  const lines = describeFallback(stage, unfinished).map((line) => wrap(line, 2))
  return `\n${yellow("!")} ${lines.join("\n  ")}`
}

export async function printOutcome(session: Session, outcome: Outcome, { only }: Part): Promise<void> {
  const types = session.typeProblems()
  const first = formatFirstFailure(outcome)
  if (first !== "") print(`\n${first}`)
  print(`\n${formatProgressBar(outcome)} ${bold(formatSummary(outcome))}`)
  const problems = await types
  if (problems.length > 0 && !doesNotLoad(outcome)) print("\n" + formatTypeErrors(session.stage, problems))
  if (session.subject.name === "projects" && only === null) print("\n" + formatNextStep(outcome, session.on))
}

function formatTypeErrors(stage: Stage, types: readonly TypeProblem[]): string {
  const lines = types.slice(0, 5).map(({ file, line, message }) => {
    return `  ${wrap(`${file}:${line}: ${message}`, 4)}`
  })
  const title = `${count(types.length, "type error")} (the checks ran anyway; the types are in ${folder("projects", stage)}/contract.ts)`
  const more = types.length > lines.length ? [`  and ${types.length - lines.length} more`] : []
  return [`${yellow("!")} ${wrap(title, 2)}`, ...lines, ...more].join("\n")
}

function formatNextStep(outcome: Outcome, on: EarlierProjects): string {
  const { stage } = outcome
  const n = String(stage.n)
  const first = nextToFix(outcome)
  if (!first || passes(outcome)) return formatCompletion(stage, first)
  if (doesNotLoad(outcome)) return `Next: fix that, then run ${cyan(`npx workshop test ${n}`)} again`
  const [, earlier = n] = /README of project (\d+)/.exec(first.failure?.summary ?? "") ?? []
  if (earlier !== n) {
    const lack = `${bold(first.id)} needs code that is missing from your project ${earlier}:`
    return wrap(`Next: ${lack} ${cyan(`npx workshop test ${earlier}`)}`, 6)
  }
  const canBlame = on === "mine" && isWrong(first) && importedStages(stage).length > 0
  const whoseFault = canBlame ? [`      whose fault?    ${cyan(`npx workshop blame ${n}`)}`] : []
  const onOurs = on === "reference" ? " --on reference" : ""
  return [
    `Next: make ${bold(first.id)} pass, in ${placeOf(stage)}/`,
    `      stuck?          ${cyan(`npx workshop hint ${n}`)}`,
    `      rerun on save:  ${cyan(`npx workshop test ${n}${onOurs} --watch`)}`,
    ...whoseFault,
  ].join("\n")
}

/** Messages for projects that end with something students can demonstrate. */
const builtRaft = `${bold("You have built Raft.")} Now try to break it: ${cyan("npx workshop search")}, then ${cyan("npx workshop lab")}.\n`
const builtDatabase = `${bold("You have built a distributed database.")} Start it with ${cyan("npx workshop cluster")}, and kill its leader.\n`
const electsLeaders = `${bold("Your code elects leaders.")} Watch it, on our replication for now: ${cyan("npx workshop lab")}.\n`

/** What a learner has achieved with a project, which depends on the order. */
const milestones: Readonly<Record<Route, Readonly<Record<number, string>>>> = {
  whole: { 7: builtRaft, 10: builtDatabase },
  "raft-first": { 7: electsLeaders, 6: builtRaft, 10: builtDatabase },
}

/** @param further  the next optional check that does not pass yet, if any */
function formatCompletion(stage: Stage, further: CheckOutcome | undefined): string {
  const n = String(stage.n)
  const route = stagesOnRoute()
  const open = route.filter((each) => each !== stage && !isDone(each))
  const after = open.find((later) => route.indexOf(later) > route.indexOf(stage)) ?? open[0]
  const next = after && `Next: ${cyan(`npx workshop start ${after.n}`)}`
  const done = green(`Project ${n} is done${next ? "." : ", and so are all the others in this version."}`)
  const achieved = milestones[chosenRoute() ?? "whole"][stage.n]
  const milestone = achieved === undefined ? " " : `\n${achieved}`
  const until = further?.failure?.kind === "not-written" ? " Until you write them, our code is used." : ""
  const rest =
    further && `\nTo go further, try ${further.id} and the other parts that the spec marks as _Further_.${until}`
  return (done + milestone + (next ?? "")).trimEnd() + (rest ?? "")
}
