/** Short ways to write the actions of a schedule. */
import type { Json, Message, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Action, Schedule } from "../../../projects/08-testing/contract.ts"

export const timeout = (server: ServerId): Action => ({ type: "timeout", server })
export const heartbeat = (server: ServerId): Action => ({ type: "heartbeat", server })
export const crash = (server: ServerId): Action => ({ type: "crash", server })
export const propose = (server: ServerId, command: Json): Action => ({ type: "propose", server, command })
export const deliver = (message: Message): Action => ({ type: "deliver", message })
export const duplicate = (message: Message): Action => ({ type: "duplicate", message })
export const drop = (message: Message): Action => ({ type: "drop", message })

export const scheduleOf = (servers: number, actions: readonly Action[]): Schedule => ({ servers, actions })
