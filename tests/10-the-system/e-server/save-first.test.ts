/**
 * Tests that a whole server saves before it sends (rule 27). The test plays the other server, and makes the disk fail
 * just before a reply is due.
 */
import { test, group, assertEqual, turns, until, type After } from "#suite"
import type { Message, Ping } from "../../../projects/03-planning/contract.ts"
import type { Timing } from "../../../projects/10-the-system/contract.ts"
import { frame, FrameReceiver, portOf, RawSender } from "../../support/sockets/peers.ts"
import { logOf } from "../../support/raft/build.ts"
import { freeAddresses } from "../../support/real-cluster/cluster.ts"
import { Disk } from "../../support/disk/disk.ts"
import { startOneServer } from "../support/server/servers.ts"

/** An election timeout that does not fire during a test. */
const never = [600_000, 700_000] as const

group("10e", "The engine, and whole servers", { timeFactor: 4 }, () => {
  test(
    "10e.12",
    "a whole server sends no vote and no success that it could not save",
    { rules: [27] },
    async ({ after }) => {
      const envelope = { from: "n2", to: "n1", term: 5 }
      const { entries } = logOf(envelope.term)
      const cases = [
        {
          message: { type: "RequestVote", ...envelope, lastLogIndex: 0, lastLogTerm: 0 },
          reply: "RequestVoteResponse",
          description: "n2 asks for its vote in that term",
        },
        {
          message: { type: "AppendEntries", ...envelope, prevLogIndex: 0, prevLogTerm: 0, entries, leaderCommit: 0 },
          reply: "AppendEntriesResponse",
          description: "n2 sends it an entry in that term",
        },
      ] as const

      for (const { message, reply, description } of cases) {
        const { disk, send, assertNoReplyOnFullDisk } = await startPair(after, { election: never })
        const { fsyncs } = disk
        // A refused vote tells n1 of term 5. Once that is saved, only the vote or the entry is left to save.
        send({ type: "RequestVoteResponse", ...envelope, voteGranted: false })
        await until("n1 to save term 5, which it has learned from a message", () => disk.fsyncs > fsyncs)
        await turns()

        await assertNoReplyOnFullDisk(message, reply, `n1 follows in term 5 and has not voted; ${description}`)
      }

      // With an election timeout of 20 to 40 ms, n1 soon asks for votes.
      const { send, received, has, assertNoReplyOnFullDisk } = await startPair(after, { election: [20, 40] })
      let answered = 0
      await until("n1 to win an election with n2's vote", () => {
        const all = received()
        for (const packet of all.slice(answered)) {
          if (packet.type !== "RequestVote") continue
          send({ type: "RequestVoteResponse", ...envelope, term: packet.term, voteGranted: true })
        }
        answered = all.length
        return has("AppendEntries")
      })

      const scenario = "n1 leads; n2 asks for its vote in a newer term"
      await assertNoReplyOnFullDisk(
        { type: "RequestVote", ...envelope, term: 1_000_000, lastLogIndex: 9, lastLogTerm: 999_999 },
        "RequestVoteResponse",
        scenario,
      )
    },
  )
})

type Packet = Message | Ping

/** Starts n1, and connects to it as n2. */
async function startPair(after: After, { election }: Pick<Timing, "election">) {
  const cluster = await freeAddresses(2)
  const disk = new Disk()
  const receiver = await FrameReceiver.open(after, portOf(cluster, "n2"))
  const server = await startOneServer(after, { cluster, timing: { election } }, disk.open())
  const sender = await RawSender.open(after, portOf(cluster, "n1"))

  const send = (packet: Packet): void => sender.send(frame(JSON.stringify({ v: 1, ...packet })))
  const received = (): readonly Packet[] => receiver.payloads.map((text) => JSON.parse(text) as Packet)
  const has = (wanted: Packet["type"]): boolean => received().some(({ type }) => type === wanted)

  send({ type: "Ping", from: "n2", to: "n1", nonce: 1 })
  await until("n1 to reply to a Ping", () => has("Pong"))

  /** Fills the disk, and sends a message that n1 cannot answer with `reply` without saving something. */
  const assertNoReplyOnFullDisk = async (message: Message, reply: Message["type"], scenario: string): Promise<void> => {
    let hasEnded = false
    const end = (): void => {
      hasEnded = true
    }
    server.ended.then(end, end)

    disk.isFull = true
    send(message)

    const isOver = (): boolean =>
      hasEnded && receiver.sockets.every(({ closed, readableEnded }) => closed || readableEnded)
    await until(`n1 to stop (${scenario}; its disk is full)`, () => isOver() || has(reply))
    assertEqual(has(reply), false, `${scenario}; n1's disk is full: whether n1 sends its ${reply}`)
  }

  return { disk, send, received, has, assertNoReplyOnFullDisk }
}
