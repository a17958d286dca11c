import { readFileSync } from "node:fs"
import { join, resolve } from "node:path"
import * as z from "zod"
import type { After } from "../../lib/clean-up.ts"
import { stampOf } from "../../lib/files.ts"
import { folder, parseStage, root, stages } from "../../lib/stages.ts"
import type { EarlierProjects } from "../../run/code-source.ts"
import { readCrossing } from "./crossing-graph.ts"
import { labFiles, pageFiles } from "./page-files.ts"
import { loadRaft, replayOn, type LoadedRaft } from "./load-raft.ts"
import type { Scene } from "./scene.ts"
import { serve } from "./http-server.ts"

const question = z.object({
  raft: z.string(),
  servers: z.number(),
  actions: z.array(z.string()),
  seed: z.number(),
})

/** Calls `changed` whenever a file of projects 1 to 11 changes. @param name  if it is a path, the folder that contains the projects */
function watch(after: After, name: string, changed: () => void): void {
  const stamp = (): string => stampOf(/[./\\]/.test(name) ? resolve(name) : root, parseStage("11"))
  let last = stamp()
  const watching = setInterval(() => {
    const now = stamp()
    if (now !== last) changed()
    last = now
  }, 100)
  after(() => {
    clearInterval(watching)
  })
}

/**
 * Serves the lab on this machine.
 * @param raft  the Raft to run the scene on. Default: the one that the scene specifies
 * @returns the page's address
 */
export async function serveLab(
  after: After,
  scene: Scene,
  port: number | undefined,
  on: EarlierProjects | undefined,
  raft = scene.raft,
): Promise<string> {
  const rafts = new Map<string, Promise<LoadedRaft>>()
  const specs = stages.map((stage) => {
    return [
      `projects/${stage.name}/`,
      readFileSync(join(root, folder("projects", stage), "README.md"), "utf8"),
    ] as const
  })
  const page = await labFiles({ scene, raft, specs: "projects/", isSite: false })
  const files = { ...page, ...Object.fromEntries<string>(specs) }
  const { address, broadcast } = await serve(after, port, files, (asked) => {
    const { raft: name, ...more } = question.parse(asked)
    if (/[./\\]/.test(name) && name !== raft) throw new Error(`to run ${name}, start the lab with --subject ${name}`)
    const loaded = rafts.get(name) ?? loadRaft(name, on)
    rafts.set(name, loaded)
    return replayOn(loaded, more)
  })
  watch(after, raft, () => {
    rafts.clear()
    broadcast("saved")
  })
  return address
}

/** Serves the traffic light's page, and updates it after each save. @param name  as for `readCrossing` */
export async function serveCrossing(after: After, name: string, port: number | undefined): Promise<string> {
  const files = await pageFiles("crossing", { graphs: [await readCrossing(name)], isSite: false })
  const { address, broadcast } = await serve(after, port, files, () => readCrossing(name))
  watch(after, name, () => {
    broadcast("saved")
  })
  return address
}
