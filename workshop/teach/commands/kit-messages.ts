/** What `workshop kit` prints when it has created a kit, updated it, or released solutions into it. */
import { join, relative } from "node:path"
import { formatKept } from "../../cli/commands/learn/update.ts"
import { formatProjects, type Stage } from "../../course/stages.ts"
import { quoteForShell } from "../../lib/text/shell.ts"
import { bold, count, cyan, dim, green, icon, wrap, yellow } from "../../lib/text/style.ts"
import type { KitContents, KitUpdate, NewKit } from "../kit/make.ts"

const askStudents = "ask students to run: npx workshop update"

export const formatSiteCommand = (hasSuites: boolean): string =>
  `npm run docs "--" --for students${hasSuites ? "" : " --without tests"}`

export function formatNewKit(out: string, contents: KitContents, { size, problem }: NewKit): readonly string[] {
  const facts = [
    contents.suites
      ? "the suites, sealed: they run, and no editor or search shows them"
      : "no suites: you run them on students' submissions",
    contents.references
      ? "the reference solutions, sealed, for use in later projects (--on reference). A determined student can unpack and copy them"
      : "no sealed solutions: --on reference works only with released solutions",
    contents.released.length === 0
      ? "no released solutions"
      : `the reference solution to ${formatProjects(contents.released)}, for students to read`,
  ]

  const history =
    problem === undefined
      ? "a git history with one commit"
      : `${yellow("!")} ${wrap(`no git history: ${problem}. Run git init, add and commit yourself`, 4)}`

  const relativeOut = relative(process.cwd(), out)
  const isFarAway = relativeOut.startsWith(join("..", ".."))

  return [
    `${icon.pass} ${bold(out)} ` + dim(`(${count(size, "file")})`),
    ...facts.map((fact) => `  ${wrap(fact, 4)}`),
    `  ${history}`,
    `\nTo try it, clone ${isFarAway ? out : relativeOut}, and run ${cyan("npm start")} in the clone.`,
    "Do not solve projects in the kit itself, since students get what you commit there.",
  ]
}

export function formatKitUpdate(out: string, hasSuites: boolean, update: KitUpdate): readonly string[] {
  const { changes, kept, commit } = update
  const lines = [
    changes.size === 0
      ? "The kit is up to date."
      : `${icon.pass} ${count(changes.size, "file")} updated and committed. Push, and ${askStudents}`,
  ]

  const changesSite = [...changes.keys()].some((path) => /^(docs|projects)\//.test(path))
  if (changesSite) lines.push(`If you host the website, build it again: ${cyan(formatSiteCommand(hasSuites))}`)

  if (kept.length > 0) lines.push(...formatKept(update, commit), `Run these commands in ${out}`)
  return lines
}

export function formatRelease(folder: string, asked: readonly Stage[], added: readonly Stage[]): readonly string[] {
  const alreadyReleased = asked.filter((stage) => !added.includes(stage))
  const lines =
    alreadyReleased.length > 0
      ? [`The reference solution to ${formatProjects(alreadyReleased)} was already there.`]
      : []
  if (added.length === 0) return lines

  const numbers = added.map(({ n }) => n).join()
  const reminder = `If you grade ${formatProjects(added)}, a copy of this solution must come too late. Before you push, make sure that its "closes" in course.yaml has passed, and that you have collected since then: npx workshop grade SOURCE ${numbers}`

  return [
    ...lines,
    green(`The reference solution to ${formatProjects(added)} is now in ${folder}/solutions.`),
    `Nothing is committed yet. Add solutions/ and kit.json there, commit, push, and ${askStudents}`,
    `\n${wrap(reminder, 0)}`,
  ]
}

export function formatOutOfDate(folder: string): readonly string[] {
  return [
    yellow("The rest of the kit is out of date, or was made from a newer version than this repository has."),
    yellow(`After you commit, run git pull here, and then: npx workshop kit ${quoteForShell(folder)} --update`),
  ]
}
