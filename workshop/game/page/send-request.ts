/**
 * Sends the game page's requests to the local HTTP backend. The static website has no backend, so there the requests
 * are handled in the browser.
 */
import { editor, pageData, post, postAboutOwnCode } from "../../web/page/common.ts"
import { electionStage } from "../../course/stages.ts"
import { importRaft } from "../../lab/page/fetch-replay.ts"
import { handleGameRequest, type GameResponses, type GameRequest } from "../requests.ts"
import type { GameData, BackendResponses } from "../backend.ts"

export const { isStaticSite } = pageData as GameData

/** Whether the student's code for this project is at hand. The editor has no project after Raft itself. */
export const hasOwnCodeFor = (project: number): boolean => (editor ? project <= electionStage.n : !isStaticSite)

/** Sends a request to the backend. On the static website, only the editor can answer one, and only about its code. */
export async function sendToBackend<Kind extends keyof BackendResponses>(
  request: GameRequest<Kind>,
): Promise<BackendResponses[Kind]> {
  const send = request.kind === "yours" ? postAboutOwnCode : post
  return (await send(request)) as BackendResponses[Kind]
}

/** Sends a request to the backend or, on the static website, loads the level's Raft and handles the request here. */
export async function sendRequest<Kind extends keyof GameResponses>(
  request: GameRequest<Kind>,
): Promise<GameResponses[Kind]> {
  if (!isStaticSite) return await sendToBackend(request)

  return await handleGameRequest(request, async (name) => {
    const { raft } = await importRaft(name).catch(() => {
      throw new Error("This level could not be loaded. Check your connection, and reload the page.")
    })
    return raft
  })
}
