import type { Raft } from "../../../../projects/08-testing/contract.ts"
import type { LawfulTesting } from "../../link/link.ts"
import type { Reply } from "../answer.ts"
import { applyFrames, SceneReplayer, type ClusterState, type ReplayRequest } from "../replay.ts"

/** Asks the lab's server, or a Raft in the page. */
export type Ask = (raft: string, question: ReplayRequest) => Promise<Reply>

/** The result of replaying actions on a Raft. */
export interface Replayed {
  readonly what: string
  readonly actions: readonly string[]
  readonly states: readonly ClusterState[]
  readonly next: string
  /** Why the replay failed. If it did, the other fields are from an earlier replay. */
  readonly problem: string | null
}

export const nothing: Replayed = { what: "", actions: [], states: [], next: "", problem: null }

/** Replays actions on a Raft. @param last  returned if the replay fails */
export async function replay(ask: Ask, last: Replayed, raft: string, question: ReplayRequest): Promise<Replayed> {
  const { actions } = question
  try {
    const { frames, begin, what, next = "", problem = null } = await ask(raft, question)
    if (!frames || !begin) return { ...last, problem }
    return { what, actions, states: applyFrames(begin, frames, actions), next, problem }
  } catch (error) {
    return { ...last, problem: error instanceof Error ? error.message : String(error) }
  }
}

export async function post(question: unknown): Promise<unknown> {
  const headers = { "content-type": "application/json" }
  const response = await fetch("api", { method: "POST", headers, body: JSON.stringify(question) }).catch(() => null)
  if (!response)
    throw new Error(
      "The lab's server has stopped. Run npx workshop lab again. If it uses the same port, this page will work again.",
    )
  if (!response.ok) throw new Error(await response.text())
  return await response.json()
}

export const askServer: Ask = async (raft, question) => (await post({ raft, ...question })) as Reply

/** Calls `saved` whenever the code changes. */
export function onSave(saved: () => void): void {
  const events = new EventSource("events")
  let lost = false
  events.onmessage = saved
  events.onerror = () => (lost = true)
  events.onopen = () => {
    if (lost) saved()
    lost = false
  }
}

interface Module {
  readonly tools: LawfulTesting
  readonly raft: Raft
}

/** In the built site, our Rafts run in the page. */
export const askSite: Ask = async (raft, question) => {
  const whose = raft === "projects" ? "solutions" : raft
  const url = new URL(`raft-${whose}.js`, location.href).href
  const module = (await import(url).catch(() => {
    throw new Error(`This site does not have the Raft ${whose}. Choose another one under “More”.`)
  })) as Module
  const what = raft === "projects" ? "our Raft; to run yours, use npx workshop lab on your machine" : ""
  return { ...new SceneReplayer(module.tools.withLaws(module.tools), module.raft).answer(question), what }
}
