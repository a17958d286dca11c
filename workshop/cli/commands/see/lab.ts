/**
 * The command `workshop lab`, which chooses what the lab shows (a scene, a test, the traffic light or a live cluster)
 * and serves its page.
 */
import { makeTempFolder } from "#host/temp-folders"
import type { After } from "../../../lib/clean-up.ts"
import { kit, requireSuites } from "../../../course/sealed/kit-info.ts"
import { parseStage, trafficLightStage } from "../../../course/stages.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { bundleServer } from "../../../test-runner/bundle/bundle.ts"
import { describeUnwritten, formatReplacedWork } from "../../../test-runner/compile/fallbacks.ts"
import type { CodeOwner } from "../../../course/whose.ts"
import { bold } from "../../../lib/text/style.ts"
import { findBug, findChangedRaft } from "../../../raft/loader/changed-rafts.ts"
import { newScene, programInScenes, raftForStudent } from "../../../raft/scenes/scene.ts"
import { choosesProgram, openProgram, type ProgramChoice } from "../../../raft/program/index.ts"
import type { Lab } from "../../../lab/backend.ts"
import { serveCrossing } from "../../../lab/lab-server.ts"
import { isTestId, recordTest } from "../../../lab/record-test.ts"
import { courseScenes, findScene, isKnownRaft, raftInScenes } from "../../../raft/scenes/saved-scenes.ts"
import { serveCluster, type ServerProgram } from "../../../lab/live-cluster/live-cluster.ts"
import { findCode, loadForPage, bundleReference } from "../../../raft/loader/find-code.ts"
import { servePage, type PageCommandOptions } from "../../../web/serve-page.ts"
import { serveCourse, type ServeOptions } from "../../../book/server.tsx"
import { theirRaft } from "../../../course/their-raft.ts"
import { refuseOtherSubject } from "../../../raft/under-test/choose.ts"
import { print } from "../../../lib/text/output.ts"
import { findSubject } from "../../../test-runner/compile/code-source.ts"

interface LabOptions extends PageCommandOptions, ServeOptions, ProgramChoice {
  readonly subject: string | undefined
  readonly bug: string | undefined
  readonly on: CodeOwner | undefined
  readonly seed: number | undefined
  readonly servers: number
  readonly cluster: boolean
  readonly project: string
}

/** `workshop lab`: serves a page on which students watch their own Raft cluster. Runs until Ctrl-C. */
export async function lab(name: string | undefined, options: LabOptions): Promise<void> {
  await servePage(options.open, async (after) => {
    const { address, title } = await serve(after, name, options)
    return { address, heading: `${bold("The lab")} · ${title}` }
  })
}

interface ServedPage {
  readonly address: string
  readonly title: string
}

async function serve(after: After, name: string | undefined, options: LabOptions): Promise<ServedPage> {
  const { bug, subject, servers: count } = options
  if (name !== undefined && isTestId(name)) return await serveTest(after, name, options)
  if (options.seed !== undefined) {
    requireSuites()
    throw new UsageError("--seed needs a test, as in: npx workshop lab 6e.13 --seed 3000")
  }

  refuseOtherSubject(options)

  const program = openProgram(options)
  if (program) {
    after(() => program.close())
    const scene = name === undefined ? newScene(count) : findScene(name)
    program.raft.initialNode("n1", ["n1", "n2", "n3"]) // reports a broken adapter before the page opens

    const notes = scene.raft === programInScenes ? scene.notes : []
    return await serveScene(after, options, { scene: { ...scene, raft: programInScenes, notes }, program })
  }

  if (options.cluster) {
    const { fallbacks = "", ...system } = await bundleSystem(options)
    const address = await serveCluster(after, options, { ...system, count })
    return { address, title: `The live cluster${fallbacks}` }
  }

  // Reports a wrong folder before the page opens.
  if (subject === theirRaft.subject && name !== "traffic-light") {
    findCode(subject, parseStage("7"), undefined)
  } else if (subject !== undefined && !isKnownRaft(subject)) {
    findSubject(subject, parseStage(name === "traffic-light" ? "2" : "7"))
  }

  if (name === "traffic-light") {
    const crossing = bug === undefined ? (subject ?? "mine") : findBug(bug, [trafficLightStage]).bug.id
    return { address: await serveCrossing(after, crossing, options), title: "The traffic light" }
  }

  return await serveScene(after, options, chooseSceneAndRaft(name, options))
}

async function serveTest(after: After, id: string, options: LabOptions): Promise<ServedPage> {
  if (options.bug !== undefined || options.cluster || choosesProgram(options)) {
    throw new UsageError(
      `${id}: a test cannot be used with --bug, --cluster or --program; choose its code with --subject`,
    )
  }

  // Reports a test that cannot be shown before the page opens.
  const { title } = await recordTest(id, options)

  // The lab watches the files of its `raft` for changes.
  const raft = raftInScenes(options.subject ?? "mine")
  const test: Lab["test"] = (previous) => recordTest(id, options, previous)
  const { address } = await serveScene(after, options, { scene: newScene(3), raft, on: options.on, test })
  return { address, title: `${id} ${title}` }
}

async function serveScene(after: After, options: LabOptions, lab: Lab): Promise<ServedPage> {
  const frontPage = await serveCourse(after, options, lab)
  return { address: `${frontPage}lab/`, title: lab.scene.title }
}

function chooseSceneAndRaft(name: string | undefined, { bug, subject, on, servers: count }: LabOptions): Lab {
  const changed = bug === undefined ? undefined : findChangedRaft(bug).id
  const scene = name === undefined ? newScene(count) : findScene(name)
  if (changed !== undefined) return { scene, on, raft: changed }
  if (subject !== undefined) return { scene, on, raft: raftInScenes(subject) }

  if (scene.raft === programInScenes) {
    throw new UsageError(`${name ?? ""}: this scene is for a Raft of your own design; add --program and its command`)
  }

  const isCourse = name !== undefined && Object.hasOwn(courseScenes(), name)
  return { scene, on, raft: isCourse ? raftForStudent(scene) : scene.raft }
}

async function bundleSystem({
  bug,
  subject = "mine",
  on,
  project,
}: LabOptions): Promise<ServerProgram & { readonly fallbacks?: string }> {
  const folder = makeTempFolder("program")
  const servers = `project ${project} servers`

  if (bug !== undefined) {
    if (kit) throw new UsageError("--cluster --bug: not available in a kit")
    const server = await bundleReference(Number(project), bug, folder)
    return { server, label: `the reference ${servers} with the planted bug ${bug}` }
  }

  const stage = parseStage(project)
  return await loadForPage(subject, servers, stage, on, async (source, label) => {
    const { server, fallbacks } = await bundleServer(stage, source, folder)
    for (const warning of formatReplacedWork(fallbacks)) print(warning)

    const fallbackNote = fallbacks.length === 0 ? "" : ", and the reference solution where yours is not written yet"
    return { server, label: label + fallbackNote, fallbacks: describeUnwritten(fallbacks) }
  })
}
