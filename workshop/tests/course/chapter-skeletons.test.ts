/** A chapter's page and hints name its guards, handlers and triggers, so the skeleton must have the solution's. */
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { expect, test } from "vitest"
import * as z from "zod"
import { folder, fullStage } from "../../course/stages.ts"
import { courseRoot } from "../../lib/roots.ts"

const names = z.record(z.string(), z.unknown()).default({}).transform(Object.keys)
const feature = z.object({ guards: names, handlers: names, triggers: names })

async function partsOf(kind: "projects" | "solutions", chapter: string): Promise<z.infer<typeof feature>> {
  const url = pathToFileURL(join(courseRoot, folder(kind, fullStage), `${chapter}.ts`))
  const exports = z.record(z.string(), z.unknown()).parse({ ...(await import(url.href)) })

  // The feature for reads is made by a function, which takes the length of a lease.
  const exported = exports[chapter]
  return feature.parse(typeof exported === "function" ? Reflect.apply(exported, undefined, [null]) : exported)
}

test.for(["backtracking", "snapshots", "membership", "reads", "prevote", "transfer", "flow"])(
  "the skeleton of %s has the parts of its reference solution, in the same order",
  async (chapter) => {
    expect(await partsOf("projects", chapter)).toEqual(await partsOf("solutions", chapter))
  },
)
