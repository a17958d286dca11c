import { execFileSync } from "node:child_process"
import { cpSync } from "node:fs"
import { join, relative, resolve } from "node:path"
import { makeKit, release, requireEmptyFolder, updateKit, type KitContents } from "../../classroom/kit/make.ts"
import { hashSources, requireRecorded } from "../../classroom/kit/up-to-date.ts"
import { readKit } from "../../course/sealed/kit-info.ts"
import { kitFile, parseStages, stagesOf, type Stage, formatProjects } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { root, scratch } from "../../lib/root.ts"
import { print } from "../../lib/text/output.ts"
import { bold, count, cyan, dim, green, mark, wrap, yellow } from "../../lib/text/style.ts"
import { printKept } from "../learn/update.ts"

export interface KitOptions {
  readonly without?: string
  readonly withOurs?: string
  /** The older name of `withOurs`. */
  readonly withReference?: string
  readonly site?: string
  readonly address?: string
  readonly update?: boolean
  readonly ignoreChanges?: boolean
}

export async function kit(folder: string, options: KitOptions): Promise<void> {
  const work = chooseWork(folder, options)
  const leftOut = requireRecorded(options.ignoreChanges === true)
  await work()
  if (leftOut !== undefined) print(`\n${yellow(leftOut)}`)
}

/**
 * Returns what the options ask for, without doing it yet.
 * @throws UsageError if they do not fit the folder
 */
function chooseWork(folder: string, options: KitOptions): () => Promise<void> | void {
  const { without, withOurs = options.withReference, site, address, update = false } = options
  const out = resolve(folder)
  const released = withOurs === undefined ? [] : parseStages(withOurs)
  const left = parseWithout(without)
  const there = readKit(out)
  if (!there) {
    if (update) throw new UsageError(`--update: ${folder} is not a kit: it has no ${kitFile}`)
    requireEmptyFolder(out)
    return () => {
      if (site !== undefined) buildSite(resolve(site))
      return make(out, { suites: !left.includes("tests"), references: !left.includes("solutions"), released, address })
    }
  }
  if (without !== undefined || site !== undefined) {
    throw new UsageError(`${folder} is already a kit: --${site === undefined ? "without" : "site"} needs a new folder`)
  }
  if (update) {
    const all = stagesOf([...there.released, ...released.map(({ n }) => n)])
    const references = there.sealed.length > 0
    return () =>
      bringUpToDate(out, { suites: there.suites, references, released: all, address: address ?? there.address })
  }
  if (released.length === 0 || address !== undefined) {
    throw new UsageError(
      `${folder} is already a kit. To add a solution, use --with-ours N. To update it or change its address, add --update`,
    )
  }
  return () => {
    printRelease(folder, released, release(out, there, released))
    if (there.sources !== hashSources()) {
      print(yellow(`The rest of the kit is out of date. After you commit, run: npx workshop kit ${folder} --update`))
    }
  }
}

const askStudents = "ask students to run: npx workshop update"

async function bringUpToDate(out: string, order: KitContents): Promise<void> {
  print("Making the new version …")
  const { changes, kept, version } = await updateKit(out, order)
  if (changes.size === 0) print("The kit is up to date.")
  else print(`${mark.pass} ${count(changes.size, "file")} updated and committed. Push, and ${askStudents}`)
  if ([...changes.keys()].some((path) => /^(docs|projects)\//.test(path))) {
    print(`If you host the website, build it again: ${cyan('npm run docs "--" --for students')}`)
  }
  printKept(kept, version)
}

function parseWithout(text: string | undefined): readonly string[] {
  const parts = text?.split(",").map((part) => part.trim()) ?? []
  const unknown = parts.find((part) => part !== "tests" && part !== "solutions")
  if (unknown === undefined) return parts
  throw new UsageError(`--without ${unknown}: expected "tests", "solutions" or "tests,solutions"`)
}

async function make(out: string, order: KitContents): Promise<void> {
  const { size, problem } = await makeKit(out, order)
  const facts = [
    order.suites
      ? "the suites, sealed: students can run but not read them"
      : "no suites: you run them on students' submissions",
    order.references
      ? "our solutions, sealed, so that students can use them in later projects (--on ours)"
      : "no sealed solutions: --on ours works only with released solutions",
    order.released.length === 0
      ? "no readable solutions"
      : `our solution to ${formatProjects(order.released)}, for students to read`,
  ]
  print(`${mark.pass} ${bold(out)} ${dim(`(${count(size, "file")})`)}`)
  for (const fact of facts) print(`  ${wrap(fact, 4)}`)
  if (problem === undefined) print("  a git history with one commit")
  else print(`  ${yellow("!")} ${wrap(`no git history: ${problem}. Run git init, add and commit yourself`, 4)}`)
  const place = relative(process.cwd(), out)
  print(
    `\nTo try it, run ${cyan("npm ci")} and then ${cyan("npm start")} in ${place.startsWith(join("..", "..")) ? out : place}`,
  )
}

/** Builds a website with the student documentation. It can be served from any address. */
function buildSite(out: string): void {
  requireEmptyFolder(out)
  print("Building the website …")
  const vitepress = join(root, "node_modules/vitepress/bin/vitepress.js") // on Windows, only a shell can start npm
  execFileSync(process.execPath, [vitepress, "build", "docs", "--for", "students"], { cwd: root, stdio: "pipe" })
  cpSync(join(scratch, "site-for-students"), out, { recursive: true })
  print(`${mark.pass} ${bold(out)} ${dim("(works with any web server)")}`)
}

function printRelease(folder: string, asked: readonly Stage[], fresh: readonly Stage[]): void {
  const known = asked.filter((stage) => !fresh.includes(stage))
  if (known.length > 0) print(`Our solution to ${formatProjects(known)} was already there.`)
  if (fresh.length === 0) return
  print(green(`Our solution to ${formatProjects(fresh)} is now in ${folder}/solutions.`))
  print(`Nothing is committed yet. Add solutions/ and kit.json there, commit, push, and ${askStudents}`)
}
