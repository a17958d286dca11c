/**
 * Runs `raft.ts` as a real process, with a UDP socket, two timers and a file. Start n1, n2 and n3 in three terminals:
 *
 *     npx tsx solutions/my-raft/serve.ts n1
 */
import { createSocket } from "node:dgram"
import { once } from "node:events"
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs"
import { createInterface } from "node:readline"
import { Raft, type Host, type Message, type PersistentState, type ServerId } from "./raft.ts"

const servers = ["n1", "n2", "n3"]
const heartbeatMs = 500
const minElectionMs = 1_500

// A message must fit in one datagram, which macOS limits to 9,216 bytes.
const maxEntries = 10
const maxCommandLength = 100

const [id = "", firstPort = "7201"] = process.argv.slice(2)
if (!servers.includes(id) || !/^[1-9]\d{3,4}$/.test(firstPort)) {
  console.error("usage: npx tsx solutions/my-raft/serve.ts <n1, n2 or n3> [the port of n1, by default 7201]")
  process.exit(2)
}

const portOf = (server: ServerId): number => Number(firstPort) + servers.indexOf(server)

// The port comes first, so that a second start with the same id stops before it touches a running server's file.
const socket = createSocket("udp4").bind(portOf(id), "127.0.0.1")
await once(socket, "listening")

const folder = ".workshop/our-raft"
const file = `${folder}/${id}.json`
mkdirSync(folder, { recursive: true })

/** A datagram says only which port it came from, so the sender adds its id. */
interface Datagram {
  readonly from: ServerId
  readonly message: Message
}

// What the Raft has asked for since the last flush.
let unsaved: PersistentState | undefined
const outputs: (() => void)[] = []

let electionTimer: NodeJS.Timeout | undefined

const host: Host = {
  send(to, message) {
    const datagram: Datagram = { from: id, message }
    outputs.push(() => socket.send(JSON.stringify(datagram), portOf(to), "127.0.0.1"))
  },
  save(state) {
    unsaved = state
  },
  apply(command) {
    outputs.push(() => console.log(`applied ${JSON.stringify(command)}`))
  },
  resetElectionTimer() {
    clearInterval(electionTimer)
    electionTimer = setInterval(() => handle(() => raft.onElectionTimeout()), minElectionMs * (1 + Math.random()))
  },
}

// The file and the datagrams hold only what these servers have written, so they have the Raft's own types.
const saved = existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as PersistentState) : undefined
const raft = new Raft({ id, servers, maxEntries, saved }, host)

/** This Raft has no `await`, so it could flush at once. Waiting lets one write serve all events that come together. */
function handle(callRaft: () => void): void {
  callRaft()
  setImmediate(flush)
}

const describeRole = (): string => `${raft.status.role} in term ${String(raft.status.currentTerm)}`
let shownRole = describeRole()

/** Others rely on what a message says even after this server crashes, so the state is saved first (Figure 2). */
function flush(): void {
  if (unsaved) {
    // A kill during the write spoils only the second file. To survive a power failure, this would need fsync.
    writeFileSync(`${file}.new`, JSON.stringify(unsaved))
    renameSync(`${file}.new`, file)
    unsaved = undefined
  }

  if (describeRole() !== shownRole) {
    shownRole = describeRole()
    console.log(shownRole)
  }

  for (const output of outputs.splice(0)) output()
}

function propose(command: string): void {
  if (command.length > maxCommandLength) {
    console.log(`refused: a command may have ${String(maxCommandLength)} characters`)
    return
  }

  const isAccepted = raft.propose(command)
  if (!isAccepted) console.log("refused: this server is not the leader")
}

console.log(`# ${id} saves in ${file}. Type a command, or kill it with Ctrl-C.`)
host.resetElectionTimer()
setInterval(() => handle(() => raft.onHeartbeatTimeout()), heartbeatMs)

socket.on("message", (bytes) => {
  const { from, message } = JSON.parse(bytes.toString()) as Datagram
  handle(() => raft.receive(from, message))
})

createInterface({ input: process.stdin }).on("line", (line) => handle(() => propose(line)))
