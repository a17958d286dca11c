/**
 * Finds the line of a learner's code to point at, as `file:line`. A skeleton says beside each function which rules it is for, and
 * the learner's function has the same name. This reads lines and not syntax, so that it works in every language.
 */
import { languageOf, ownFileOf, ownFiles, placeOf } from "../course/project-files.ts"
import { groupOf } from "../course/core.ts"
import { skeletonOf } from "../course/skeletons.ts"
import { readSpec, rulesIn } from "../course/spec.ts"
import type { Stage } from "../course/stages.ts"
import { readFiles } from "../lib/files.ts"
import { skeletonIn } from "./language.ts"
import { brokenRules, type CheckOutcome, type Outcome } from "./outcome.ts"

interface Line {
  readonly file: string
  readonly text: string
  readonly place: string
}

const isGiven = (file: string): boolean => /\/given\/|\/(contract|not-implemented)\.ts|\.md$/.test(file)

function linesIn(stage: Stage, files: Iterable<readonly [string, string | Buffer]>): readonly Line[] {
  const foreign = ownFileOf(stage)
  return [...files]
    .filter(([file]) => (foreign === undefined ? !isGiven(file) : file === foreign))
    .flatMap(([file, all]) =>
      String(all)
        .split(/\r?\n/)
        .map((text, i) => ({ file, text, place: `${file}:${i + 1}` })),
    )
}

const ownLines = (stage: Stage): readonly Line[] => linesIn(stage, readFiles(ownFiles(stage)))

/** A function, a constant at the top level, a method, and a property that is a function. */
const declarations = [
  /^(?:export )?(?:async )?(?:function|def|func|const|class)\b\W*(\w+)/,
  /^\s+(?:async |get )?(?!(?:if|for|while|switch)\b)(\w+)\(.*\)(?::.*)? \{$/,
  /^\s+"?(\w[\w -]*)"?: (?:async )?\(/,
]

const declaredIn = ({ text }: Line): string | undefined =>
  declarations.map((pattern) => pattern.exec(text)?.[1]).find(Boolean)

/** A function of the skeleton, and the rules that it is for. */
interface Task {
  readonly file: string
  readonly name: string
  readonly rules: readonly number[]
}

function tasksOf(stage: Stage): readonly Task[] {
  let name = ""
  return linesIn(stage, Object.entries(skeletonIn(languageOf(stage), stage))).flatMap((line) => {
    name = declaredIn(line) ?? name
    const rules = new RegExp(`^\\s*[^\\s/*#].*?\\b${stage.n}[a-z]?, (rules? [^"]*)`).exec(line.text)?.[1]
    return rules === undefined ? [] : [{ file: line.file, name, rules: rulesIn(rules) }]
  })
}

/** The functions that a failure may be about, the likeliest first. */
function suspectsOf(outcome: Outcome, check: CheckOutcome): readonly Task[] {
  const { rules } = readSpec(outcome.stage)
  const broken = brokenRules(outcome, check)
  const inGroup = rules.filter(({ group }) => group === groupOf(check)).map(({ number }) => number)
  const { summary = "", scenario = "" } = check.failure ?? {}
  const signs = ({ name, rules: own }: Task): readonly boolean[] => [
    summary.split("`")[1]?.split(".").at(-1) === name,
    own.some((rule) => broken.includes(rule) && inGroup.includes(rule)),
    own.some((rule) => broken.includes(rule)),
    own.some((rule) => inGroup.includes(rule)),
    new RegExp(`\\b${name}\\b`).test(scenario.split("\n").at(-1) ?? ""),
  ]
  // Each sign counts for more than all those after it.
  const scoreOf = (task: Task): number => signs(task).reduce((score, sign) => 2 * score + Number(sign), 0)
  return tasksOf(outcome.stage)
    .filter((task) => scoreOf(task) > 0)
    .toSorted((a, b) => scoreOf(b) - scoreOf(a) || a.rules.length - b.rules.length)
}

/** Where the code threw, or the stub that it reached, or the function for the broken rule. Failing that, a file or the folder. */
export function placeToFix(outcome: Outcome, check: CheckOutcome): string {
  const { stage } = outcome
  const { at = "", kind, summary = "" } = check.failure ?? {}
  const [state] = check.passesAlone ? stateInModules(stage) : []
  if (state) return state.place
  const thrown = /^projects\/\S+:\d+/.exec(at)?.[0]
  if (thrown !== undefined && (kind === "load" || !isGiven(thrown))) return thrown
  const [task] = kind === "load" ? [] : suspectsOf(outcome, check)
  const lines = ownLines(stage).toSorted((a, b) => Number(b.file === task?.file) - Number(a.file === task?.file))
  const stub = `notImplemented("${summary.split("`")[1] ?? ""}"`
  const line =
    lines.find(({ text }) => kind === "not-written" && text.includes(stub)) ??
    (task && lines.find((each) => declaredIn(each) === task.name)) ??
    (task && lines.find(({ text }) => new RegExp(`^\\s+${task.name}[:,(]`).test(text)))
  return line?.place ?? lines.find(({ file }) => file === task?.file)?.file ?? `${placeOf(stage)}/`
}

/** What looks like state that outlives a call: a `let`, an object that starts empty or comes from `new`, or a static field. */
const stateful = [
  /^(?:export )?(?:let|var) (\w+)/,
  /^(?:export )?const (\w+)\b.*? = (?:new |\[\]|\{\})/,
  /^\s+(?:private )?static (?:readonly )?(#?\w+)\s*[:=]/,
  /^(\w+) = (?:\[\]|\{\}|set\(|dict\()/, // Python
  /^\s+global (\w+)/,
]

/** The variables that the learner has added outside any function. */
export function stateInModules(stage: Stage): readonly { readonly name: string; readonly place: string }[] {
  return ownLines(stage).flatMap(({ file, text, place }) => {
    const name = stateful.map((pattern) => pattern.exec(text)?.[1]).find(Boolean)
    return name === undefined || skeletonOf(file).includes(text) ? [] : [{ name, place }]
  })
}
