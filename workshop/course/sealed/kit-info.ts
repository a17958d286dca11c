/**
 * Reads `kit.json`. A kit is the copy of the course that an instructor hands out, with the suites and reference
 * solutions sealed (minified and compressed: see `seal.ts`) or left out.
 */
import * as z from "zod"
import { exists, join, readText } from "#host/files"
import { kitFile, type Stage, formatProjects } from "../stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { courseRoot } from "../../lib/roots.ts"

const schema = z.object({
  about: z.string(),
  /** The workshop's version, and the commit that the kit was made from, if known. */
  version: z.string(),
  from: z.string().nullable(),
  /** The URL of the git repository from which `workshop update` fetches the course. */
  address: z.string().optional(),
  /** A hash of the kit's sealed files, which changes whenever one of them does. */
  edition: z.string(),
  /** A hash of the files that the kit was made from, to tell whether it is out of date. */
  sources: z.string().optional(),
  /** Whether the kit has the suites. */
  suites: z.boolean(),
  /**
   * The projects whose reference solution is sealed (packed so that students do not read it: see `seal.ts`), and those
   * with a readable one in `solutions/`.
   */
  sealed: z.array(z.number()).readonly(),
  released: z.array(z.number()).readonly(),
})

export type Kit = Readonly<z.infer<typeof schema>>

/** @returns `undefined` if the folder is not a kit */
export function readKit(folder: string): Kit | undefined {
  const file = join(folder, kitFile)
  return exists(file) ? parseKit(readText(file), file) : undefined
}

/** @param file  where the text is from, for an error */
export function parseKit(text: string, file: string): Kit {
  const parsed = schema.safeParse(JSON.parse(text))
  if (!parsed.success) throw new UsageError(`${file} is corrupt: ${parsed.error.issues[0]?.message ?? ""}`)
  return parsed.data
}

/** The kit from which the `workshop` CLI is running; `undefined` in the full repository. */
export const kit: Kit | undefined = readKit(courseRoot)

/**
 * The paths of a kit's sealed files. `rafts` has the bundled reference Raft, and one for each planted bug and variant.
 */
export const sealedPath = {
  suite: ({ name }: Stage): string => `sealed/suites/${name}.br`,
  reference: ({ name }: Stage): string => `sealed/references/${name}.br`,
  rafts: "sealed/rafts.br",
}

export function hasReference({ n }: Stage): boolean {
  return kit === undefined || kit.sealed.includes(n) || kit.released.includes(n)
}

export function requireReference(needed: readonly Stage[]): void {
  const missing = needed.filter((stage) => !hasReference(stage))
  if (missing.length === 0) return
  throw new UsageError(
    `not in this kit: the reference solution to ${formatProjects(missing)}; your instructor can release it`,
  )
}

export function requireSuites(): void {
  if (kit?.suites === false) {
    throw new UsageError(
      "this kit has no suites: your instructor runs them on your work. To run your own tests: npm test",
    )
  }
}
