/** Tests that a server releases its ports, its journal and its lock when it fails to start, breaks, or is closed. */
import { setTimeout as wait } from "node:timers/promises"
import * as z from "zod"
import { awaiting, test, group, assertTrue, assertRejects, rethrow, assertEqual, show } from "#suite"
import type { ServerOptions } from "../../../projects/10-the-system/contract.ts"
import { listen } from "../../support/sockets/sockets.ts"
import { tempFolder, freeAddresses, pollFor } from "../../support/real-cluster/cluster.ts"
import { Disk } from "../../support/disk/disk.ts"
import { fileName, openIn } from "../support/journal/journals.ts"
import { startWithFakeParts } from "../support/server/recording-parts.ts"
import { assertPortsAreFree, startOneServer } from "../support/server/servers.ts"

const statusShape = z.object({ currentTerm: z.number(), role: z.string() })

const diskWith = (text: string): Disk => new Disk(new Map([[fileName, Buffer.from(text)]]))

group("10e", "The engine, and whole servers", { timeFactor: 4 }, () => {
  test(
    "10e.1",
    "a server with a damaged journal says where it is, even if it is new",
    { rules: [17] },
    async ({ after }) => {
      const data = tempFolder(after)
      for (const isNew of [true, false]) {
        const starting = startOneServer(after, { data, isNew }, diskWith("#\n").open())
        await assertRejects(
          starting,
          { mentions: [data, fileName] },
          `the journal is "#\\n"; startServer with ${show({ isNew })}`,
        )
      }
    },
  )

  test("10e.9", "no message reaches `parts.receive` before there is an engine", { rules: [26] }, async ({ after }) => {
    await startOneServer(after) // fails with "not written" if the student has not written the server
    const cluster = await freeAddresses(2)
    const n1 = await startWithFakeParts(after, cluster, "n1")
    const sending = setInterval(() => n1.send({ type: "Note", from: "n1", to: "n2" }), 5)
    after(() => clearInterval(sending))

    const { calls } = await startWithFakeParts(after, cluster, "n2", { isSlow: true })
    const early = calls.filter((call) => call === "receive without the engine")
    assertEqual(
      early,
      [],
      "startWith; messages arrive before the promise from `parts.start` has resolved: the wrong calls",
    )
  })

  test(
    "10e.28",
    "whatever `onBroken` is given, the server closes its parts before `ended` resolves",
    { rules: [31], points: 0 },
    async ({ after }) => {
      await startOneServer(after) // fails with "not written" if the student has not written the server
      const cluster = await freeAddresses(1)
      for (const thrown of [new Error("injected failure"), "injected failure"]) {
        const { server, calls, breakWith } = await startWithFakeParts(after, cluster, "n1")
        const scenario = `startWith; onBroken is called with ${show(thrown)}, and then the server is closed`
        breakWith(thrown)
        void server.close()

        const ended = await awaiting("`ended`", server.ended)
        assertEqual(
          [...new Set(calls)].slice(2),
          ["close the engine", "close the disk", "unlock"],
          `${scenario}: the calls of its parts`,
        )
        assertTrue(ended instanceof Error, {
          scenario: `${scenario}: the result of \`ended\``,
          expected: "an Error",
          got: show(ended),
        })
        await assertPortsAreFree(cluster, scenario)
      }
    },
  )

  test(
    "10e.29",
    "an engine that breaks while the server is starting leaves nothing in use",
    { rules: [31], points: 0 },
    async ({ after }) => {
      await startOneServer(after) // fails with "not written" if the student has not written the server
      const cluster = await freeAddresses(1)
      const calls: string[] = []
      const scenario = "startWith; onBroken is called right after `parts.start` has resolved"

      // The server may fail to start, or start and then end.
      const why = await startWithFakeParts(after, cluster, "n1", { calls, breaksAtOnce: true }).then(
        ({ server }) => awaiting("`ended`", server.ended),
        (error: unknown) => error,
      )

      assertTrue(String(why).includes("injected failure"), {
        scenario,
        expected: "that error, from `ended` or from startWith",
        got: show(why),
      })
      assertEqual(
        [...new Set(calls)].slice(-2),
        ["close the disk", "unlock"],
        `${scenario}: the last calls of its parts`,
      )
      await assertPortsAreFree(cluster, scenario)
    },
  )

  test(
    "10e.30",
    "a server ends, and releases its lock, even if closing its disk throws",
    { rules: [31], points: 0 },
    async ({ after }) => {
      await startOneServer(after) // fails with "not written" if the student has not written the server
      const { server, calls } = await startWithFakeParts(after, await freeAddresses(1), "n1", { fails: "close throws" })
      const scenario =
        'startWith; the server is closed, and the disk\'s `close` throws (the message is "injected failure")'

      await server.close().catch(() => undefined) // it may report the error too
      assertEqual(calls.at(-1), "unlock", `${scenario}: the last call of its parts`)
      const ended = await awaiting("`ended`", server.ended)
      assertTrue(String(ended).includes("injected failure"), {
        scenario: `${scenario}: the result of \`ended\``,
        expected: "that error",
        got: show(ended),
      })

      const broken = await startWithFakeParts(after, await freeAddresses(1), "n1", { fails: "close throws" })
      broken.breakWith(new Error("disk full"))
      const cause = await awaiting("`ended`", broken.server.ended)
      const twice =
        'startWith; onBroken is called ("disk full"), and then the disk\'s `close` throws too ("injected failure")'
      assertTrue(String(cause).includes("disk full"), {
        scenario: `${twice}: the result of \`ended\``,
        expected: "the first error",
        got: show(cause),
      })
    },
  )

  test(
    "10e.35",
    "the last of five servers, alone, saves its terms and does not lead",
    { rules: [27, 32] },
    async ({ after }) => {
      const cluster = await freeAddresses(5)
      const disk = new Disk()
      const { commands } = await startOneServer(
        after,
        { cluster, id: "n5", timing: { election: [5, 10] } },
        disk.open(),
      )
      const { currentTerm, role } = await pollFor("n5 to start three elections", async () => {
        const json = (await commands.status?.run([])) ?? ""
        const now = statusShape.parse(JSON.parse(json))
        return now.currentTerm >= 3 || now.role === "leader" ? now : undefined
      })

      const scenario = `only n5 of five servers is running, and has reached term ${currentTerm}`
      assertEqual(role, "candidate", `${scenario}: its role`)

      const saved = openIn(new Disk(disk.namesOnly).open(), "n5", Object.keys(cluster)).node
      const isSaved = saved.currentTerm >= currentTerm && saved.votedFor === "n5"
      assertTrue(isSaved, {
        scenario: `${scenario}; the power fails`,
        expected: "that term and its vote on disk",
        got: show(saved),
      })
    },
  )

  test(
    "10e.47",
    "a server that cannot start says why, and leaves nothing in use",
    { rules: [49] },
    async ({ after }) => {
      const cluster = await freeAddresses(1)
      const options = { cluster, data: tempFolder(after), timing: { election: [5, 10] } as const }
      const failedStarts: { readonly scenario: string; readonly disk: Disk; readonly changes: number }[] = []

      /**
       * Requires that starting fails with an error that contains `mentions`. Then removes the cause, and
       * requires that a server can start.
       */
      const assertStartFails = async (
        why: string,
        { mentions, disk = new Disk(), overrides, removeCause }: FailedStart,
      ) => {
        const scenario = `startServer, when ${why}`
        // Record how many changes the disk had seen when the folder was closed. A real folder keeps a file open from
        // its first change until `close`, so a later change would leak that file.
        let closedAt = 0
        const close = (): void => {
          closedAt = disk.changes
        }
        const starting = startOneServer(after, { ...options, ...overrides }, { ...disk.open(), close })
        await assertRejects(starting, { mentions }, scenario)
        failedStarts.push({ scenario, disk, changes: disk.changes })
        assertEqual(closedAt === disk.changes, true, `${scenario}: whether the folder is closed after its last change`)

        await removeCause?.()
        await assertPortsAreFree(cluster, `${scenario}; afterwards`)
        const restarted = await startOneServer(after, options, new Disk().open()).catch((error: unknown) =>
          rethrow(error, `${scenario}; then that is put right, and it is started again`),
        )
        await restarted.close()
      }

      for (const id of ["n7", "toString"]) {
        await assertStartFails(`its id, ${id}, is not in the cluster`, { mentions: [id], overrides: { id } })
      }
      for (const kind of ["client", "raft"] as const) {
        const other = await listen(after, cluster.n1?.[kind].port ?? 0)
        await assertStartFails(`its ${kind} port is in use`, {
          mentions: [String(other.port)],
          removeCause: () => other.close(),
        })
      }

      await assertStartFails("its journal is missing", { mentions: [fileName], overrides: { isNew: false } })
      await assertStartFails("its journal is empty", {
        mentions: [fileName],
        disk: diskWith(""),
        overrides: { isNew: false },
      })
      await assertStartFails("its journal is damaged", { mentions: [options.data, fileName], disk: diskWith("#\n") })

      for (const call of ["append", "fsync"] as const) {
        const disk = new Disk()
        const real = disk.open()
        const fail = (): never => {
          throw new Error("ENOSPC")
        }
        disk.open = () => ({ ...real, [call]: fail })
        await assertStartFails(`it is new, and the folder's \`${call}\` throws`, { mentions: [], disk })
      }

      await wait(40) // an election timer that still runs would save a vote
      for (const { scenario, disk, changes } of failedStarts) {
        assertEqual(disk.changes - changes, 0, `${scenario}: the writes to the journal after it has failed`)
      }
    },
  )

  test(
    "10e.48",
    "if a part fails to start, startWith says why and closes the others",
    { rules: [49] },
    async ({ after }) => {
      const cluster = await freeAddresses(1)
      const seen: string[] = []
      const unknown = "startWith with the id n7, which is not in the cluster"
      await assertRejects(startWithFakeParts(after, cluster, "n7", { calls: seen }), { mentions: ["n7"] }, unknown)
      assertEqual(
        seen.includes("open") && !seen.includes("unlock"),
        false,
        `${unknown}: whether the disk is left locked`,
      )

      const cases = [
        { fails: "open rejects", expected: [] },
        { fails: "start rejects", expected: ["open", "close the disk", "unlock"] },
        { fails: "start throws", expected: ["open", "close the disk", "unlock"] },
        { fails: "commands throws", expected: ["open", "start", "close the engine", "close the disk", "unlock"] },
      ] as const

      for (const { fails, expected } of cases) {
        const calls: string[] = []
        const [part, outcome] = fails.split(" ")
        const scenario = `startWith, when \`parts.${part}\` ${outcome} (the message is "injected failure")`
        await assertRejects(
          startWithFakeParts(after, cluster, "n1", { calls, fails }),
          { mentions: ["injected failure"] },
          scenario,
        )
        assertEqual([...new Set(calls)], expected, `${scenario}: the calls of its parts`)
        await assertPortsAreFree(cluster, scenario)
      }
    },
  )
})

interface FailedStart {
  readonly mentions: readonly string[]
  readonly disk?: Disk
  readonly overrides?: Partial<ServerOptions>
  readonly removeCause?: () => Promise<void>
}
