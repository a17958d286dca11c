/** Provided: reads and writes the machine's table of sessions. What a request does with them is up to `machine.ts`. */
import type { MachineState, RespValue, Session } from "../contract.ts"

/** What applying an entry returns: the machine's next state, and the reply to the entry's client. */
export interface Applied {
  readonly state: MachineState
  readonly result: RespValue
}

/** The longest reply that a session remembers, in bytes of JSON. */
const maxRemembered = 1_000

/** Returns the session with this name, or `undefined` if the table has none. */
export function findSession(state: MachineState, name: string): Session | undefined {
  // A client can send any name, even `constructor`, which every object inherits.
  return Object.hasOwn(state.sessions, name) ? state.sessions[name] : undefined
}

/**
 * Returns a state in which the session `name` has just been used, and has this sequence number and this reply. A long
 * reply is left out, or a few large values could fill the memory (rule 23).
 */
export function remember(state: MachineState, name: string, sequence: number, reply: RespValue): MachineState {
  const session: Session = { sequence, reply: isShort(reply) ? reply : null, used: state.applied }
  return { ...state, sessions: { ...state.sessions, [name]: session } }
}

/**
 * Returns the reply to a session's last command. Only a read can have a reply that was too long to store, and running a
 * read again does no harm (rule 23).
 * @param rerun  executes the command. Only its result is used
 */
export function lastReply(session: Session, rerun: () => Applied): RespValue {
  return session.reply ?? rerun().result
}

function isShort(reply: RespValue): boolean {
  return JSON.stringify(reply).length <= maxRemembered
}
