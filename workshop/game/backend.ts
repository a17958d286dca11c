/**
 * The game's part of the local HTTP backend: the page's files, and the handlers of its requests.
 * `lab/lab-server.ts` serves both.
 */
import * as z from "zod"
import { join } from "#host/files"
import { stages } from "../course/stages.ts"
import type { Files } from "../lib/files.ts"
import { memoize } from "../lib/memoize.ts"
import { courseRoot } from "../lib/roots.ts"
import { hasStartedNothing } from "../test-runner/progress/progress.ts"
import { saveWin, wonLevels } from "../test-runner/progress/saved-results.ts"
import { changedRafts, raftText } from "../raft/loader/changed-rafts.ts"
import { evaluateRaft } from "../raft/scenes/load-raft.ts"
import type { SiteData } from "../web/navigation.ts"
import { pageFiles } from "../web/page-files.ts"
import { handleGameRequest, loadRaftPair, type GameResponses } from "./requests.ts"
import { playGame } from "./game.ts"
import type { Level } from "./level.ts"
import { findLevel } from "./levels/index.ts"
import { parseMoves, type Move } from "./moves.ts"
import { tryOnYours, type YourRaftVerdict } from "./your-raft.ts"
import type { OtherPages } from "../lab/lab-server.ts"

/** The data embedded in the game's page. */
export interface GameData extends SiteData {
  /** Whether the page is on the static website. That has no backend, so Raft runs in the browser. */
  readonly isStaticSite: boolean
  /** Whether the student had not started any project when the backend was started. */
  readonly isNewcomer?: boolean
  /** The names of the projects' folders, in order. */
  readonly projects: readonly string[]
}

/**
 * The responses of the backend. It handles two more kinds of request than the browser can, since they need the
 * student's files.
 */
export interface BackendResponses extends GameResponses {
  readonly yours: YourRaftVerdict
  /**
   * The ids of the levels that were won in this clone. If the request's moves win its level, that win is recorded
   * first.
   */
  readonly won: readonly string[]
}

export const gamePage = "play.html"

/**
 * Builds the game's files. They must be served in the same folder as the lab's: the page links to the lab, and on the
 * static website it loads the lab's Raft modules.
 */
export function gameFiles(data: Omit<GameData, "projects">): Promise<Files> {
  const folder = join(courseRoot, "workshop/game/page")
  const description = "A puzzle game. Each level's Raft lacks one rule, and you show what that costs."
  const styles = { stylesheet: "game.css", moreStylesheets: ["wide-screen.css", "front-page.css"] }
  return pageFiles({ name: "game", title: "Break Raft", description, folder, ...styles, htmlFile: gamePage }, {
    ...data,
    projects: stages.map(({ name }) => name),
  } satisfies GameData)
}

/**
 * Returns the game's files and request handler, for the lab's HTTP server. A kit without suites has no planted bugs, so
 * it gets no files.
 */
export async function gameBackend(site: SiteData): Promise<OtherPages> {
  const hasRafts = changedRafts().length > 0
  const files = hasRafts
    ? await gameFiles({ ...site, isStaticSite: false, isNewcomer: hasStartedNothing() })
    : new Map()
  return { files, handle: answerGame }
}

/** @returns `undefined` if the request is not the game's */
export function answerGame(request: unknown): Promise<unknown> | undefined {
  const parsed = gameRequest.safeParse(request)
  return parsed.success ? handleInBackend(parsed.data) : undefined
}

const gameRequest = z.object({
  kind: z.enum(["game", "hint", "real", "scene", "yours", "won"]),
  level: z.string(),
  moves: z.string(),
})

/** Loads a level's Raft. Its code is never sent to the page, because a kit must not reveal the reference solutions. */
const load = memoize(async (name: string) => evaluateRaft(await raftText(name)))

async function handleInBackend(
  request: z.infer<typeof gameRequest>,
): Promise<BackendResponses[keyof BackendResponses]> {
  const { kind, ...game } = request
  if (kind !== "yours" && kind !== "won") return await handleGameRequest({ kind, ...game }, load)

  const level = findLevel(game.level)
  const moves = parseMoves(game.moves)
  if (kind === "won") {
    if (level) await saveIfWon(level, moves)
    return wonLevels()
  }

  if (!level) throw new Error(`There is no level “${game.level}”.`)
  const raftPair = await loadRaftPair(level, load)
  return await tryOnYours(level, raftPair, moves)
}

async function saveIfWon(level: Level, moves: readonly Move[]): Promise<void> {
  const raftPair = await loadRaftPair(level, load)
  const { harm } = playGame(level, raftPair, moves)
  if (harm) saveWin(level.id)
}
