/**
 * The command `workshop kit`, which creates the repository that students get, updates it, or releases solutions into
 * it. `teach/kit/` does the work.
 */
import { join, relative, resolve } from "node:path"
import { requireEmptyFolder } from "../../lib/empty-folder.ts"
import { makeKit, releaseSolutions, updateKit, type KitContents } from "../kit/make.ts"
import { hashSources, requireRecorded } from "../kit/up-to-date.ts"
import { siteFiles } from "../site/site.ts"
import { readKit } from "../../course/sealed/kit-info.ts"
import { kitFile, parseStages, stagesOf, type Stage, formatProjects } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { writeFiles } from "../../lib/files.ts"
import { print } from "../../lib/text/output.ts"
import { quoteForShell } from "../../lib/text/shell.ts"
import { bold, count, cyan, dim, green, icon, wrap, yellow } from "../../lib/text/style.ts"
import { printKept } from "../../cli/commands/learn/update.ts"

interface KitOptions {
  readonly without?: string
  readonly withReference?: string
  readonly site?: string
  readonly address?: string
  readonly update?: boolean
  readonly ignoreChanges?: boolean
}

const formatSiteCommand = (hasSuites: boolean): string =>
  `npm run docs "--" --for students${hasSuites ? "" : " --without tests"}`

export async function kit(folder: string, options: KitOptions): Promise<void> {
  const work = chooseWork(folder, options)
  const leftOut = requireRecorded(options.ignoreChanges === true)
  await work()
  if (leftOut !== undefined) print(`\n${yellow(leftOut)}`)
}

/**
 * Validates the options, and returns a function that does what they ask for.
 * @throws UsageError if they do not fit the folder
 */
function chooseWork(folder: string, options: KitOptions): () => Promise<void> | void {
  const { without, withReference, site, address, update = false } = options
  const out = resolve(folder)
  const released = withReference === undefined ? [] : parseStages(withReference)
  const omitted = parseWithout(without)
  const existing = readKit(out)

  if (!existing) {
    if (update) throw new UsageError(`--update: ${folder} is not a kit: it has no ${kitFile}`)
    requireEmptyFolder(out)
    return async () => {
      const suites = !omitted.includes("tests")
      if (site !== undefined) await buildSite(resolve(site), suites)
      await make(out, {
        suites,
        references: !omitted.includes("solutions"),
        released,
        repositoryUrl: address,
      })
    }
  }

  if (site !== undefined) {
    throw new UsageError(`${folder} is already a kit. To build its website, run: ${formatSiteCommand(existing.suites)}`)
  }
  if (without !== undefined) throw new UsageError(`${folder} is already a kit: --without needs a new folder`)

  if (update) {
    const contents = {
      suites: existing.suites,
      references: existing.sealed.length > 0,
      released: stagesOf([...existing.released, ...released.map(({ n }) => n)]),
      repositoryUrl: address ?? existing.address,
    }
    return () => bringUpToDate(out, contents)
  }

  if (released.length === 0 || address !== undefined) {
    throw new UsageError(
      `${folder} is already a kit. To update it or change its address, add --update. To hand out a solution, use --with-reference N`,
    )
  }
  return () => {
    const added = releaseSolutions(out, existing, released)
    printRelease(folder, released, added)
    if (existing.sources !== hashSources()) {
      print(yellow("The rest of the kit is out of date, or was made from a newer version than this repository has."))
      print(yellow(`After you commit, run git pull here, and then: npx workshop kit ${quoteForShell(folder)} --update`))
    }
  }
}

const askStudents = "ask students to run: npx workshop update"

async function bringUpToDate(out: string, contents: KitContents): Promise<void> {
  print("Making the new version …")
  const { changes, kept, commit } = await updateKit(out, contents)
  if (changes.size === 0) print("The kit is up to date.")
  else print(`${icon.pass} ${count(changes.size, "file")} updated and committed. Push, and ${askStudents}`)

  const changesSite = [...changes.keys()].some((path) => /^(docs|projects)\//.test(path))
  if (changesSite) {
    print(`If you host the website, build it again: ${cyan(formatSiteCommand(contents.suites))}`)
  }
  printKept(kept, commit)
  if (kept.length > 0) print(`Run these commands in ${out}`)
}

function parseWithout(text: string | undefined): readonly string[] {
  const parts = text?.split(",").map((part) => part.trim()) ?? []
  const unknown = parts.find((part) => part !== "tests" && part !== "solutions")
  if (unknown === undefined) return parts
  throw new UsageError(`--without ${unknown}: expected "tests", "solutions" or "tests,solutions"`)
}

async function make(out: string, contents: KitContents): Promise<void> {
  const { size, problem } = await makeKit(out, contents)
  const facts = [
    contents.suites
      ? "the suites, sealed: students can run but not read them"
      : "no suites: you run them on students' submissions",
    contents.references
      ? "the reference solutions, sealed, so that students can use them in later projects (--on reference)"
      : "no sealed solutions: --on reference works only with released solutions",
    contents.released.length === 0
      ? "no readable solutions"
      : `the reference solution to ${formatProjects(contents.released)}, for students to read`,
  ]

  print(`${icon.pass} ${bold(out)} ` + dim(`(${count(size, "file")})`))
  for (const fact of facts) print(`  ${wrap(fact, 4)}`)
  if (problem === undefined) print("  a git history with one commit")
  else print(`  ${yellow("!")} ` + wrap(`no git history: ${problem}. Run git init, add and commit yourself`, 4))

  const relativeOut = relative(process.cwd(), out)
  const isFarAway = relativeOut.startsWith(join("..", ".."))
  print(
    `\nTo try it, clone ${isFarAway ? out : relativeOut}, and run ${cyan("npm ci")} and ${cyan("npm start")} in the clone.`,
  )
  print("Do not solve projects in the kit itself, since students get what you commit there.")
}

/** Builds a website with the student documentation. It can be served from any address. */
async function buildSite(out: string, hasSuites: boolean): Promise<void> {
  requireEmptyFolder(out)
  writeFiles(out, await siteFiles({ forStudents: true, hasSuites }))
  print(`${icon.pass} ${bold(out)} ${dim("(works with any web server)")}`)
}

function printRelease(folder: string, asked: readonly Stage[], added: readonly Stage[]): void {
  const alreadyReleased = asked.filter((stage) => !added.includes(stage))
  if (alreadyReleased.length > 0) {
    print(`The reference solution to ${formatProjects(alreadyReleased)} was already there.`)
  }
  if (added.length === 0) return

  print(green(`The reference solution to ${formatProjects(added)} is now in ${folder}/solutions.`))
  print(`Nothing is committed yet. Add solutions/ and kit.json there, commit, push, and ${askStudents}`)

  const numbers = added.map(({ n }) => n).join()
  const reminder = `If you grade ${formatProjects(added)}, a copy of this solution must come too late. Before you push, make sure that its "closes" in course.yaml has passed, and that you have collected since then: npx workshop grade SOURCE ${numbers}`
  print(`\n${wrap(reminder, 0)}`)
}
