/**
 * Tests that the client copes with another command, or `close`, in each phase of a command.
 *
 * The scripts of the fake servers are explained at `Script` in `../support/client/resp.ts`.
 */
import { awaiting, test, group, assertEqual, type After } from "#suite"
import {
  connectClient,
  commandsSentTo,
  isSessionOpen,
  noLeader,
  outcomeOf,
  withSessions,
} from "../support/client/fake-servers.ts"
import { inVirtualTime, type VirtualTime } from "../support/client/virtual-time.ts"
import { ScriptedServer } from "../support/client/resp.ts"

/**
 * The phases of the command INCR a. To bring the client into a phase, the server gives `answer` to SESSION OPEN (if
 * `isOpening`) or to INCR a. The client then stays in that phase until virtual time passes. `ifClosed` is the error
 * that INCR a must end with if the client is closed in that phase.
 */
const phases = [
  { description: "SESSION OPEN waits for its reply", isOpening: true, answer: "silence", ifClosed: "NotDone" },
  {
    description: "the client pauses after SESSION OPEN got CLUSTERDOWN",
    isOpening: true,
    answer: noLeader,
    ifClosed: "NotDone",
  },
  { description: "INCR a waits for its reply", isOpening: false, answer: "silence", ifClosed: "OutcomeUnknown" },
  {
    description: "the client pauses after INCR a got CLUSTERDOWN",
    isOpening: false,
    answer: noLeader,
    ifClosed: "NotDone",
  },
  {
    description: "the client pauses after INCR a lost its connection",
    isOpening: false,
    answer: "hang up",
    ifClosed: "OutcomeUnknown",
  },
] as const

group("10f", "The client", { timeFactor: 3 }, () => {
  test(
    "10f.30",
    "a command waits for its turn, whatever the one before it is doing",
    { rules: [34, 37, 38] },
    ({ after }) =>
      inVirtualTime(after, async (time) => {
        for (const phase of phases) {
          for (const before of earlierKeysFor(phase)) {
            const { server, send, finish } = await reachPhase(after, time, phase, before)
            send("b")

            const keys = [...before, "a", "b"]
            const scenario = `INCR ${[...before, "a"].join(" and INCR ")}; while ${phase.description}, INCR b; then the server works`
            assertEqual(await finish(), Array<string>(keys.length).fill("a result"), scenario)

            const sent = commandsSentTo(server).map((line) => line.at(-1))
            const order = sent.filter((key, i) => key !== sent[i - 1])
            assertEqual(order, keys, `${scenario}\nthe keys that the server received, without immediate repeats`)
          }
        }
      }),
  )

  test("10f.31", "`close` ends a command, whatever it is doing", { rules: [34, 36, 38] }, ({ after }) =>
    inVirtualTime(after, async (time) => {
      for (const phase of phases) {
        for (const before of earlierKeysFor(phase)) {
          const { server, close, finish } = await reachPhase(after, time, phase, before)
          const { length } = server.received
          close()

          const scenario = `INCR ${[...before, "a"].join(" and INCR ")}; while ${phase.description}, close`
          assertEqual(await finish(), [...before.map(() => "a result"), phase.ifClosed], scenario)
          assertEqual(server.received.slice(length), [], `${scenario}\nwhat the server received afterwards`)
        }
      }
    }),
  )
})

type Phase = (typeof phases)[number]

/** INCR a may be the first command, or follow one that has succeeded. In that case, the session is open already. */
const earlierKeysFor = ({ isOpening }: Phase): readonly (readonly string[])[] => (isOpening ? [[]] : [[], ["z"]])

/**
 * Sends INCR a and lets it reach the phase. Afterwards the server works again.
 * @param before  commands that go first, and succeed
 */
async function reachPhase(after: After, time: VirtualTime, { isOpening, answer }: Phase, before: readonly string[]) {
  const working = withSessions(() => ":1\r\n")
  let isReached = false
  const server = await ScriptedServer.start(after, (words) => {
    const isAtPhase = isOpening ? isSessionOpen(words) : words.at(-1) === "a"
    if (!isAtPhase) return working(words)

    isReached = true
    return answer
  })
  const client = connectClient(after, { addresses: [server.address] })

  const outcomes: string[] = []
  const results: Promise<void>[] = []
  let unfinished = 0
  const track = (promise: Promise<unknown>): void => {
    unfinished++
    const end = (): number => unfinished--
    promise.then(end, end)
  }

  const send = (key: string): void => {
    const outcomeIndex = outcomes.length
    outcomes.push("still waiting")
    const result = outcomeOf(client.command("INCR", key)).then((outcome) => {
      outcomes[outcomeIndex] = outcome
    })
    results.push(result)
    track(result)
  }

  for (const key of [...before, "a"]) send(key)
  await awaiting(
    "the first attempt",
    time.runUntil(() => isReached || unfinished === 0),
  )
  await awaiting("the client to pause, or to wait for a reply", time.settle())
  server.script = working

  const finish = async (): Promise<readonly string[]> => {
    const limit = time.now + 5_000
    await awaiting(
      "the commands to end",
      time.runUntil(() => unfinished === 0 || time.now >= limit),
    )
    await time.settle()
    if (unfinished === 0) await Promise.all(results)
    return outcomes
  }

  return { server, send, close: () => track(client.close()), finish }
}
