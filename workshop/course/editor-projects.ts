/** Says which projects, and which of their files, the editor in the browser has. The rest needs a terminal. */
import { ownServer } from "./exercises.ts"
import {
  consensusStage,
  electionStage,
  folder,
  logStage,
  planningStage,
  raftStages,
  replicationStage,
  stagesOfWholeRaft,
  type Stage,
} from "./stages.ts"

/** The projects that consist of pure functions. */
export const editorStages: readonly Stage[] = stagesOfWholeRaft

export const firstStage: Stage = logStage

/**
 * The order in which the editor suggests the projects. A newcomer begins with Raft itself, and practises the style of
 * `step` in project 3 just before project 5 needs it.
 */
const order: readonly Stage[] = [firstStage, planningStage, replicationStage, consensusStage, electionStage]

/** The project to suggest after this one: the next that is not done, or else an earlier part of Raft that is not. */
export function stageAfter(current: Stage, done: readonly number[]): Stage | undefined {
  const later = order.slice(order.indexOf(current) + 1)
  return [...later, ...raftStages].find((stage) => stage !== current && !done.includes(stage.n))
}

export const editorStage = (n: number): Stage | undefined => editorStages.find((stage) => stage.n === n)

/** The project whose folder has this file, if the editor has that project. */
export const stageOfFile = (path: string): Stage | undefined =>
  editorStages.find((stage) => path.startsWith(`${folder("projects", stage)}/`))

/** Matches the files that use sockets, the disk or a terminal. */
const needsNode = new RegExp(`/optional/|/given/(console|disk|live|terminal)\\.ts$|/${ownServer.file}$`)

/** Whether the editor has this source file of a project. */
export const isInEditor = (path: string): boolean =>
  stageOfFile(path) !== undefined && path.endsWith(".ts") && !needsNode.test(path)

/**
 * Project 3's `index.ts` only exports the other files. The editor's copy leaves out the optional ones, so it must never
 * replace the one in a clone.
 */
export const planningIndex = `${folder("projects", planningStage)}/index.ts`

/** Matches the lessons' examples that run in a browser. */
export const examplePath = /^docs\/examples\/0[3-7]-[\w-]+\.ts$/

/** Whether a student may change this file in the editor. A file of their own, loaded from a clone, counts too. */
export function isEditable(path: string): boolean {
  if (examplePath.test(path)) return true

  const isProvided = /\/given\/|\/contract\.ts$/.test(path) || path === planningIndex
  const isOrdinaryPath = path.split("/").every((name) => /^\w[\w .-]*$/.test(name))
  return isInEditor(path) && isOrdinaryPath && !isProvided
}

/**
 * Stored in place of a text that is the skeleton again, so that a later release's skeleton takes over. No item is ever
 * removed, and so one that has vanished was not meant to.
 */
export const asShipped = "\0"

/** The pages that the editor shows in frames have paths relative to the front page, without `index.html`. */
export const labPath = "lab/"
export const gamePath = "lab/play.html"
export const pageOfDocument = (file: string): string => file.replace(/README\.md$/, "").replace(/\.md$/, ".html")

/** The project whose lesson this page is a part of. A project's other pages, such as its hints, are not. */
export function lessonStageOf(path: string): Stage | undefined {
  return /^projects\/[^/]+\/((roll-call|edge-cases)\.html)?$/.test(path) ? stageOfFile(path) : undefined
}
