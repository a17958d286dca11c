/**
 * Provided: runs one server in a cluster, using any later project's `step`. The consoles for projects 5 to 7 use it.
 */
import {
  decodeMessage,
  describe,
  encodeMessage,
  initialNode,
  netCommands,
  startRaftNet,
  type Change,
  type ConsoleCommands,
  type Effect,
  type Message,
  type Packet,
  type RaftEvent,
  type RaftNode,
  type Stepped,
} from "#03-planning"
import { Disk } from "./disk.ts"
import { formatCommand, formatLog } from "./format-log.ts"
import { openTerminal, readCluster, readFlags, runProgram, type Flags, type FlagTypes } from "./terminal.ts"

/** What a project supplies to the console. */
export interface Raft {
  /** The project's `step`, which need not handle every kind of event. */
  step(node: RaftNode, event: RaftEvent): Stepped<RaftNode, Effect>
  /** The project's folder name. Server state is saved under this name. */
  readonly name: string
  readonly usage: string
  /** Flags in addition to `--cluster`, `--id` and `--fresh`. */
  readonly flags: FlagTypes
  /** Returns the server's initial state and its first messages. Both depend on the flags. */
  begin(node: RaftNode, flags: Flags["more"]): Startup
  /** Returns project-specific commands, which can pass events to the server through `handle`. */
  commands(handle: (event: RaftEvent) => readonly Effect[]): ConsoleCommands
}

/** How a server starts. */
export interface Startup {
  readonly node: RaftNode
  readonly effects: readonly Effect[]
  /** Whether timers run automatically. */
  readonly timers: boolean
}

/** Timeouts in milliseconds, long enough to watch what happens. Real clusters are a few hundred times faster. */
const heartbeatInterval = 1_000
const electionTimeout = { min: 3_000, max: 6_000 }

/** How many events the `why` command lists. */
const recentEvents = 12

/** Runs a server with a console until the user types `quit`. */
export async function runConsole(raft: Raft): Promise<void> {
  await runProgram(async () => {
    const { file, id, more } = readFlags(raft.usage, { ...raft.flags, fresh: { type: "boolean" } })
    const cluster = readCluster(file, id)
    const { note, run } = openTerminal(`${id}> `)

    const disk = new Disk(raft.name, id)
    const saved = more.fresh === true ? undefined : disk.load()
    if (saved) {
      note(`resuming in term ${String(saved.currentTerm)} with ${String(saved.log.entries.length)} entries`)
      note("if the last run had a bug or other options, restart all servers with --fresh")
    }
    const startup = raft.begin({ ...initialNode(id, Object.keys(cluster)), ...saved }, more)
    disk.save(startup.node)

    let receive = (_: Packet): void => undefined // anything that arrives before the server is ready is lost
    const net = await startRaftNet<Packet>({
      cluster,
      id,
      codec: { encode: encodeMessage, decode: decodeMessage },
      onMessage: (packet) => {
        receive(packet)
      },
      log: note,
    })

    const network = netCommands({ id, net })
    const server = new LiveServer({
      raft,
      startup,
      disk,
      note,
      send: (message) => {
        net.send(message)
      },
    })
    receive = (packet) => {
      if ("nonce" in packet) network.onPing(packet)
      else server.handleOrReport(packet)
    }

    await run({ ...network.commands, ...server.commands, ...raft.commands(server.handle) })
    server.stop()
    await net.close()
  })
}

interface LiveServerOptions {
  readonly raft: Raft
  readonly startup: Startup
  readonly disk: Disk
  readonly note: (line: string) => void
  readonly send: (message: Message) => void
}

/** One server's shell: passes events to `step` one at a time and executes the effects. */
class LiveServer {
  readonly #options: LiveServerOptions
  readonly #timers = new Map<"heartbeatTimeout" | "electionTimeout", NodeJS.Timeout>()
  readonly #history: string[] = []
  #node: RaftNode
  #running: boolean

  constructor(options: LiveServerOptions) {
    this.#options = options
    this.#node = options.startup.node
    this.#running = options.startup.timers

    this.#execute(options.startup.effects)
    this.#restartTimer("heartbeatTimeout")
    this.#restartTimer("electionTimeout")
  }

  get commands(): ConsoleCommands {
    return {
      state: { usage: "state", help: "this server's role, term and votes", run: () => formatState(this.#node) },
      log: { usage: "log", help: "this server's log, with committed entries marked", run: () => formatLog(this.#node) },
      why: {
        usage: "why",
        help: "recent events and the guards, handlers and triggers that acted",
        run: () => this.#history.slice(-recentEvents).join("\n"),
      },
    }
  }

  /** Handles one event. If `step` throws, nothing changes. */
  readonly handle = (event: RaftEvent): readonly Effect[] => {
    const { raft, disk, note } = this.#options
    const { state, effects, because } = raft.step(this.#node, event)
    const before = this.#node
    this.#node = state

    // Save the state before sending anything that depends on it (Figure 2: updated on stable storage before
    // responding).
    const mustSave =
      state.currentTerm !== before.currentTerm || state.votedFor !== before.votedFor || state.log !== before.log
    if (mustSave) disk.save(state)

    const from = "from" in event ? ` from ${event.from}` : ""
    this.#history.push(`${event.type}${from}: ${because.join(", ") || "nothing to do"}`)
    const hasNewStatus =
      state.role !== before.role || state.currentTerm !== before.currentTerm || state.leader !== before.leader
    if (hasNewStatus) note(describe(state))

    this.#execute(effects)
    return effects
  }

  /** Handles an event from the network or a timer. An error stops the timers, so that it is printed only once. */
  handleOrReport(event: RaftEvent): void {
    try {
      this.handle(event)
    } catch (error) {
      const more = this.#running ? " (the timers have been stopped)" : ""
      this.stop()
      this.#options.note(`${event.type}: ${error instanceof Error ? error.message : String(error)}${more}`)
    }
  }

  stop(): void {
    this.#running = false
    for (const timer of this.#timers.values()) clearTimeout(timer)
  }

  #execute(effects: readonly Effect[]): void {
    const { note, send } = this.#options
    for (const effect of effects) {
      if (effect.type === "send") send(effect.message)
      else if (effect.type === "apply") note(`applied ${String(effect.index)}: ${formatCommand(effect.entry.command)}`)
      else if (effect.type === "needSnapshot") note(`${effect.to} needs a snapshot`)
      else if (effect.type === "resetElectionTimer") this.#restartTimer("electionTimeout")
    }
  }

  /** Starts or restarts a timer. The timer also restarts whenever it fires. */
  #restartTimer(type: "heartbeatTimeout" | "electionTimeout"): void {
    clearTimeout(this.#timers.get(type))
    if (!this.#running) return

    const { min, max } = electionTimeout
    const delay = type === "heartbeatTimeout" ? heartbeatInterval : min + Math.random() * (max - min)
    const fire = () => {
      this.#restartTimer(type)
      this.handleOrReport({ type })
    }
    this.#timers.set(type, setTimeout(fire, delay))
  }
}

function formatState(node: RaftNode): string {
  const { voters, votedFor, votesGranted, nextIndex, matchIndex, role } = node
  const lines = [describe(node), `voters ${voters.join(", ")}; voted for ${votedFor ?? "no one"}`]

  if (role === "candidate") lines.push(`votes from ${votesGranted.join(", ")}`)
  if (role === "leader") {
    for (const peer of Object.keys(nextIndex)) {
      lines.push(`  ${peer}: nextIndex ${String(nextIndex[peer])}, matchIndex ${String(matchIndex[peer])}`)
    }
  }
  return lines.join("\n")
}

/** For projects 5 and 6: `--leader` determines the leader. No timers run, and all servers are in term 1. */
export function withFixedLeader(
  lead: (node: RaftNode) => Change<RaftNode, Effect>,
): Pick<Raft, "flags" | "begin" | "commands"> {
  return {
    flags: { leader: { type: "string" } },
    begin: (node, { leader }) => {
      const inTerm1 = { ...node, currentTerm: 1 }
      if (leader !== node.id) return { node: inTerm1, effects: [], timers: false }
      const { set, effects = [] } = lead(inTerm1)
      return { node: { ...inTerm1, ...set }, effects, timers: false }
    },
    commands: (handle) => {
      const { propose, tick } = eventCommands(handle)
      return { propose, tick }
    },
  }
}

/** Returns the console commands that trigger events. */
export function eventCommands(handle: (event: RaftEvent) => readonly Effect[]): {
  readonly propose: ConsoleCommands[string]
  readonly tick: ConsoleCommands[string]
  readonly elect: ConsoleCommands[string]
} {
  return {
    propose: {
      usage: "propose <command>",
      help: "append a command to the log; only the leader accepts it",
      run: (words) => {
        if (words.length === 0) return "missing command; for example: propose set x 1"

        for (const effect of handle({ type: "propose", command: words.join(" ") })) {
          if (effect.type === "accepted") return `accepted: index ${String(effect.index)}, term ${String(effect.term)}`
          if (effect.type === "refused") {
            return effect.leader === null ? "refused: no leader is known" : `refused: ${effect.leader} is the leader`
          }
        }
        return "neither accepted nor refused: step must return one of these effects"
      },
    },
    tick: {
      usage: "tick",
      help: "trigger a heartbeatTimeout now",
      run: () => formatSent(handle({ type: "heartbeatTimeout" })),
    },
    elect: {
      usage: "elect",
      help: "trigger an electionTimeout now",
      run: () => formatSent(handle({ type: "electionTimeout" })),
    },
  }
}

function formatSent(effects: readonly Effect[]): string {
  const sent = effects
    .filter((effect) => effect.type === "send")
    .map(({ message }) => `${message.type} to ${message.to}`)
  return sent.length === 0 ? "nothing was sent" : `sent: ${sent.join(", ")}`
}
