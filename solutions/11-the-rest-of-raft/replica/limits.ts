// Chapter 8 (optional), step 5, rule 66. Refuses commands that need too much space or time.

import type { StateMachine } from "../../../projects/06-consensus/contract.ts"
import type { MachineState, Request, RespValue } from "../../../projects/10-the-system/contract.ts"
import type { Limits } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { fullMachine, hasCommand, toEntry } from "../../../projects/11-the-rest-of-raft/given/machine.ts"
import { error } from "../../../projects/11-the-rest-of-raft/given/replies.ts"
import { isSlowSearch, keysIn, sizeOf } from "../../../projects/11-the-rest-of-raft/given/sizes.ts"

const tooLarge = error("ERR the state is too large: delete some keys")
const tooSlow = error("ERR this search would take too long: use fewer characters after the first *")
const tooMany = (most: number): RespValue =>
  error(`ERR KEYS searches at most ${String(most)} keys, and the store has more than that`)

/**
 * The state machine, with limits on the store's size and on the cost of `KEYS`. They are checked when an entry is
 * applied, not when it is proposed: only then is it known what earlier commands have deleted, and whether this command
 * is a repeated one that has already been executed.
 */
export function limited({ maxState, maxKeys }: Limits): StateMachine<MachineState, RespValue | null> {
  return {
    initial: fullMachine.initial,
    apply: (state, command) => {
      const request = hasCommand(command) ? command : null
      if (request?.command.name.toUpperCase() === "KEYS" && keysIn(state.store) > maxKeys) {
        return refuse(state, tooMany(maxKeys))
      }
      if (request && isSlowSearch(state, request.command, maxState)) return refuse(state, tooSlow)

      const done = fullMachine.apply(state, command)
      const size = sizeOf(done.state.store)
      if (size <= maxState || size <= sizeOf(state.store)) return done

      // The command has made the store too large, so it is undone, along with its changes to any other data.
      const { applied, sessions } = withReply(done.state, request, tooLarge)
      return { state: { ...state, applied, sessions }, result: tooLarge }
    },
  }
}

/** A refused command changes nothing, but its entry counts as applied. */
function refuse(state: MachineState, result: RespValue): { readonly state: MachineState; readonly result: RespValue } {
  return { state: { ...state, applied: state.applied + 1 }, result }
}

/** Serves a read. The new state is discarded, because even `applied` must be the same on all servers. */
export function serveRead(limits: Limits, state: MachineState, request: Request): RespValue {
  return limited(limits).apply(state, toEntry(request)).result ?? error("ERR this is not a read")
}

/**
 * Stores `reply` in the request's session, if it has one. A client that repeats a refused command must get the same
 * reply, even if the store has room by then.
 */
function withReply(state: MachineState, request: Request | null, reply: RespValue): MachineState {
  if (request?.type !== "once") return state
  const session = state.sessions[request.session]
  return session ? { ...state, sessions: { ...state.sessions, [request.session]: { ...session, reply } } } : state
}
