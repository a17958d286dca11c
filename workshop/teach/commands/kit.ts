/**
 * The command `workshop kit`, which creates the repository that students get, updates it, or releases solutions into
 * it. `teach/kit/` does the work.
 */
import { resolve } from "node:path"
import { requireEmptyFolder } from "../../lib/empty-folder.ts"
import { contentsOf, makeKit, releaseSolutions, updateKit, type KitContents } from "../kit/make.ts"
import { hashSources, requireRecorded, requireTracked } from "../kit/up-to-date.ts"
import { siteFiles } from "../site/site.ts"
import { readKit } from "../../course/sealed/kit-info.ts"
import { kitFile, parseStages } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { writeFiles } from "../../lib/files.ts"
import { print } from "../../lib/text/output.ts"
import { bold, dim, icon, yellow } from "../../lib/text/style.ts"
import { formatKitUpdate, formatNewKit, formatOutOfDate, formatRelease, formatSiteCommand } from "./kit-messages.ts"

interface KitOptions {
  readonly without?: string
  readonly withReference?: string
  readonly site?: string
  readonly address?: string
  readonly update?: boolean
  readonly ignoreChanges?: boolean
}

export async function kit(folder: string, options: KitOptions): Promise<void> {
  const work = chooseWork(folder, options)
  const leftOut = [requireRecorded(options.ignoreChanges === true), requireTracked()]
  await work()
  for (const notice of leftOut.filter((each) => each !== undefined)) print(`\n${yellow(notice)}`)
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
    const contents = contentsOf({
      ...existing,
      released: [...existing.released, ...released.map(({ n }) => n)],
      address: address ?? existing.address,
    })
    return () => bringUpToDate(out, contents)
  }

  if (released.length === 0 || address !== undefined) {
    throw new UsageError(
      `${folder} is already a kit. To update it or change its address, add --update. To hand out a solution, use --with-reference N`,
    )
  }
  return () => {
    const added = releaseSolutions(out, existing, released)
    formatRelease(folder, released, added).forEach(print)
    if (existing.sources !== hashSources()) formatOutOfDate(folder).forEach(print)
  }
}

async function bringUpToDate(out: string, contents: KitContents): Promise<void> {
  print("Making the new version …")
  formatKitUpdate(out, contents.suites, await updateKit(out, contents)).forEach(print)
}

function parseWithout(text: string | undefined): readonly string[] {
  const parts = text?.split(",").map((part) => part.trim()) ?? []
  const unknown = parts.find((part) => part !== "tests" && part !== "solutions")
  if (unknown === undefined) return parts
  throw new UsageError(`--without ${unknown}: expected "tests", "solutions" or "tests,solutions"`)
}

async function make(out: string, contents: KitContents): Promise<void> {
  formatNewKit(out, contents, await makeKit(out, contents)).forEach(print)
}

/** Builds a website with the student documentation. It can be served from any address. */
async function buildSite(out: string, hasSuites: boolean): Promise<void> {
  requireEmptyFolder(out)
  writeFiles(out, await siteFiles({ forStudents: true, hasSuites }))
  print(`${icon.pass} ${bold(out)} ${dim("(works with any web server)")}`)
}
