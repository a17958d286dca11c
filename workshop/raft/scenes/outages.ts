/**
 * Servers that are stopped, or cut off by a network partition. Project 8 knows only of single crashes and lost
 * messages, so a scene adds this: as long as an outage lasts, every message to or from that server is lost.
 */
import type { Message, ServerId } from "../../../projects/03-planning/contract.ts"
import type { OutageAction, SceneAction } from "./scene-action.ts"

export interface Outages {
  readonly stopped: readonly ServerId[]
  /** Each of these servers is alone on its side of a partition. Clients can still reach it. */
  readonly partitioned: readonly ServerId[]
}

export const noOutages: Outages = { stopped: [], partitioned: [] }

export const isOutage = (action: SceneAction): action is OutageAction =>
  ["stop", "start", "partition", "reconnect"].includes(action.type)

export function outagesAfter(outages: Outages, action: SceneAction): Outages {
  if (!isOutage(action)) return outages

  const withServer = (ids: readonly ServerId[]) => [...new Set([...ids, action.server])]
  const withoutServer = (ids: readonly ServerId[]) => ids.filter((id) => id !== action.server)

  switch (action.type) {
    case "stop":
      return { ...outages, stopped: withServer(outages.stopped) }
    case "start":
      return { ...outages, stopped: withoutServer(outages.stopped) }
    case "partition":
      return { ...outages, partitioned: withServer(outages.partitioned) }
    case "reconnect":
      return { ...outages, partitioned: withoutServer(outages.partitioned) }
  }
}

export const isReachable = (id: ServerId, { stopped, partitioned }: Outages): boolean =>
  !stopped.includes(id) && !partitioned.includes(id)

export const canArrive = ({ from, to }: Message, outages: Outages): boolean =>
  isReachable(from, outages) && isReachable(to, outages)
