/**
 * Finds the line of a learner's code to point at, as `file:line`. A skeleton says beside each function which rules it
 * is for, and the learner's function has the same name. This reads lines and not syntax, so that it works in every
 * language.
 */
import { languageOf, foreignSourceOf, ownFiles, workingFolderOf } from "../course/project-files.ts"
import { groupOf } from "../course/core.ts"
import { skeletonOf } from "../course/skeletons.ts"
import { readSpec, rulesIn } from "../course/spec.ts"
import type { Stage } from "../course/stages.ts"
import { readFiles } from "../lib/files.ts"
import { root } from "../lib/root.ts"
import { skeletonIn } from "./language.ts"
import { brokenRules, type CheckOutcome, type SuiteOutcome } from "./outcome.ts"

interface Line {
  readonly file: string
  readonly text: string
  readonly place: string
}

const isGiven = (file: string): boolean => /\/given\/|\/(contract|not-implemented)\.ts|\.md$/.test(file)

function linesIn(stage: Stage, files: Iterable<readonly [string, string | Buffer]>): readonly Line[] {
  const foreign = foreignSourceOf(stage)
  const lines: Line[] = []

  for (const [file, contents] of files) {
    const isLearners = foreign === undefined ? !isGiven(file) : file === foreign
    if (!isLearners) continue

    const texts = String(contents).split(/\r?\n/)
    for (const [i, text] of texts.entries()) lines.push({ file, text, place: `${file}:${i + 1}` })
  }

  return lines
}

const ownLines = (stage: Stage, tree: string): readonly Line[] => linesIn(stage, readFiles(ownFiles(stage, tree), tree))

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
  const skeleton = linesIn(stage, Object.entries(skeletonIn(languageOf(stage), stage)))
  // Matches a stub's reference to the spec, such as `5, rules 1 to 4`, in a line that is not a comment.
  const citation = new RegExp(`^\\s*[^\\s/*#].*?\\b${stage.n}[a-z]?, (rules? [^"]*)`)

  const tasks: Task[] = []
  let name = ""
  for (const line of skeleton) {
    name = declaredIn(line) ?? name
    const rules = citation.exec(line.text)?.[1]
    if (rules !== undefined) tasks.push({ file: line.file, name, rules: rulesIn(rules) })
  }
  return tasks
}

/** The functions that a failure is most likely about. There are several if nothing tells them apart. */
function suspectsOf(outcome: SuiteOutcome, check: CheckOutcome): readonly Task[] {
  const { rules } = readSpec(outcome.stage)
  const broken = brokenRules(outcome, check)
  const inGroup = rules.filter(({ group }) => group === groupOf(check)).map(({ number }) => number)
  const { functionName, scenario = "" } = check.failure ?? {}

  const signs = ({ name, rules: taskRules }: Task): readonly boolean[] => [
    functionName?.split(".").at(-1) === name,
    taskRules.some((rule) => broken.includes(rule) && inGroup.includes(rule)),
    taskRules.some((rule) => broken.includes(rule)),
    taskRules.some((rule) => inGroup.includes(rule)),
    new RegExp(`\\b${name}\\b`).test(scenario.split("\n").at(-1) ?? ""),
  ]
  // Each sign counts for more than all those after it.
  const scoreOf = (task: Task): number => signs(task).reduce((score, sign) => 2 * score + Number(sign), 0)

  const [first, ...rest] = tasksOf(outcome.stage)
    .filter((task) => scoreOf(task) > 0)
    .toSorted((a, b) => scoreOf(b) - scoreOf(a) || a.rules.length - b.rules.length)
  if (!first) return []

  // A function with the same score is a suspect too, if it implements a broken rule that the first one does not.
  const covered = (task: Task): readonly number[] => task.rules.filter((rule) => broken.includes(rule))
  const isRival = (task: Task): boolean =>
    scoreOf(task) === scoreOf(first) && covered(task).some((rule) => !first.rules.includes(rule))
  return [first, ...rest.filter(isRival)]
}

/**
 * Where the code threw, or the stub that it reached, or the function for the broken rule. Failing that, a file or the
 * folder.
 */
export function placeToFix(outcome: SuiteOutcome, check: CheckOutcome, tree = root): string {
  const { stage } = outcome
  const { place = "", kind, functionName = "" } = check.failure ?? {}

  const [state] = check.passesAlone ? stateInModules(stage, tree) : []
  if (state) return state.place

  const isInProjects = /^projects\/\S+$/.test(place)
  if (isInProjects && (kind === "load" || !isGiven(place))) return place

  const [task, rival] = kind === "load" ? [] : suspectsOf(outcome, check)
  // Search the suspect's file first.
  const lines = ownLines(stage, tree).toSorted((a, b) => Number(b.file === task?.file) - Number(a.file === task?.file))

  const stub = `notImplemented("${functionName}"`
  const name = rival ? undefined : task?.name // with two suspects, point at neither function
  const line =
    lines.find(({ text }) => kind === "not-written" && text.includes(stub)) ??
    lines.find((line) => name !== undefined && declaredIn(line) === name) ??
    lines.find(({ text }) => name !== undefined && new RegExp(`^\\s+${name}[:,(]`).test(text))
  return line?.place ?? lines.find(({ file }) => file === task?.file)?.file ?? `${workingFolderOf(stage)}/`
}

/**
 * What looks like state that outlives a call: a `let`, an object that starts empty or comes from `new`, or a static
 * field.
 */
const statePatterns = [
  /^(?:export )?(?:let|var) (\w+)/,
  /^\s+global (\w+)/, // Python
  /^(?:export )?const (\w+)\b.*? = (?:new |\[\]|\{\})/,
  /^\s+(?:private )?static (?:readonly )?(#?\w+)\s*[:=]/,
  /^(\w+) = (?:\[\]|\{\}|set\(|dict\()/, // Python
]

/** The variables that the learner has added outside any function. Those that can be assigned come first. */
export function stateInModules(
  stage: Stage,
  tree = root,
): readonly { readonly name: string; readonly place: string }[] {
  const lines = ownLines(stage, tree)
  return statePatterns.flatMap((pattern) =>
    lines.flatMap(({ file, text, place }) => {
      const name = pattern.exec(text)?.[1]
      return name === undefined || skeletonOf(file).includes(text) ? [] : [{ name, place }]
    }),
  )
}
