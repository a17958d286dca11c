/**
 * Tests what a server does with its journal when it starts, and the commands that it answers without going through
 * Raft.
 */
import { appendFileSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { test, group, assertTrue, assertMatches, assertRejects, assertEqual, show } from "#suite"
import { server } from "../../support/raft/build.ts"
import { relaxedTiming, tempFolder, freeAddresses, pollUntil } from "../../support/real-cluster/cluster.ts"
import { Disk } from "../../support/disk/disk.ts"
import { append, both, newTerm, openIn } from "../support/journal/journals.ts"
import { startWithFakeParts } from "../support/server/recording-parts.ts"
import { project } from "../support/project.ts"
import {
  assertStartsWith,
  startAndClose,
  startOneServer,
  fetchStatus,
  startCluster,
} from "../support/server/servers.ts"
import { request, Wire } from "../../support/sockets/wire.ts"

/** Timing for a server that starts no election, and so saves nothing, during a test. */
const noElections = { election: [600_000, 700_000] } as const

group("10e", "The engine, and whole servers", { timeFactor: 4 }, () => {
  test(
    "10e.39",
    "an oversized command is rejected, even if its arguments are empty",
    { rules: [45] },
    async ({ after }) => {
      const testCluster = await startCluster(after, { servers: 1, timing: { ...relaxedTiming, election: [10, 20] } })
      const wire = await testCluster.connect(await testCluster.leader())
      const longValue = ["SET", "k", "v".repeat(20_000)]
      const manyEmptyKeys = ["DEL", ...Array<string>(20_000).fill("")]

      for (const words of [longValue, manyEmptyKeys]) {
        wire.send(request(...words))
        const reply = await wire.reply()
        assertStartsWith(reply, "-ERR ", `${words[0]} with ${words.length - 1} arguments`)
      }
      assertEqual(await wire.command("PING"), "+PONG\r\n", "PING after these commands")
    },
  )

  test("10e.40", "RAFT commands are handled by the console", { rules: [46] }, async ({ after }) => {
    const testCluster = await startCluster(after)
    const leader = await testCluster.leader()
    assertEqual(await testCluster.console(leader, "leader"), leader, "RAFT leader, at the leader")

    const state = await testCluster.console(leader, "state")
    const isNamed = state.includes(leader) && state.includes("leader")
    assertTrue(isNamed, { scenario: "RAFT state, at the leader", expected: "its name and its role", got: show(state) })

    const wire = await testCluster.connect(leader)
    await wire.command("SET", "some-key", "v")
    const log = await testCluster.console(leader, "log")
    assertTrue(log.includes("some-key"), {
      scenario: "SET some-key v; RAFT log",
      expected: "a list that includes the new entry",
      got: show(log),
    })

    const { role, lastIndex, commitIndex } = await fetchStatus(testCluster, leader)
    const got = [role, lastIndex >= 2, commitIndex >= 2]
    assertEqual(
      got,
      ["leader", true, true],
      "RAFT status: the role, and whether lastIndex and commitIndex are at least 2",
    )

    const unknown = await testCluster.console(leader, "dance")
    assertTrue(unknown.includes("dance"), {
      scenario: "RAFT dance",
      expected: "a reply that mentions the unknown command",
      got: show(unknown),
    })

    const other = testCluster.runningIds.find((id) => id !== leader) ?? ""
    await pollUntil(`RAFT ping ${other} to say that ${other} is alive`, async () => {
      const reply = await testCluster.console(leader, "ping", other)
      return reply.includes("is alive")
    })

    const { commands } = await startOneServer(after)
    const required = ["leader", "log", "pause", "peers", "ping", "resume", "state", "status", "stepdown"]
    const missing = required.filter((name) => !Object.keys(commands).includes(name))
    assertEqual(missing, [], "names missing from a server's `commands`")
  })

  test(
    "10e.41",
    "even a paused server answers PING, ECHO, CLUSTER and RAFT, and nothing else",
    { rules: [45, 46] },
    async ({ after }) => {
      const cluster = await freeAddresses(3)
      const { commands } = await startOneServer(after, { cluster, timing: noElections })
      const wire = await Wire.open(cluster.n1?.client.port ?? 0, after)
      for (const line of ["GET k", "KEYS *", "EXISTS k", "SESSION OPEN"]) {
        assertStartsWith(await wire.command(...line.split(" ")), "-CLUSTERDOWN ", `no leader is known; ${line}`)
      }

      await commands.pause?.run([])
      const state = (await commands.state?.run([])) ?? ""
      const cases = [
        { words: ["ping"], reply: "+PONG\r\n" },
        { words: ["Ping", "hi"], reply: "$2\r\nhi\r\n" },
        { words: ["echo", "\xff \r\n"], reply: "$4\r\n\xff \r\n\r\n" },
        { words: ["ECHO", ""], reply: "$0\r\n\r\n" },
        { words: ["ECHO"], reply: "-ERR " },
        { words: ["PING", "a", "b"], reply: "-ERR " },
        { words: ["READONLY"], reply: "+OK\r\n" },
        { words: ["cluster", "info"], reply: "$" },
        { words: ["RAFT"], reply: "$" },
        { words: ["raft", "state"], reply: `$${state.length}\r\n${state}\r\n` },
      ] as const

      for (const { words, reply } of cases) {
        assertStartsWith(await wire.command(...words), reply, `a paused server; ${show(words)}`)
      }

      const nodes = await wire.command("CLUSTER", "NODES")
      const isAlone = !nodes.includes(`:${cluster.n2?.client.port}@`)
      assertTrue(isAlone, {
        scenario: "n2 is not running; CLUSTER NODES at n1",
        expected: "a list without n2, which is not connected",
        got: show(nodes),
      })
    },
  )

  test("10e.42", "startWith uses the parts that it is given", { rules: [45, 46] }, async ({ after }) => {
    const cluster = await freeAddresses(2)
    const n1 = await startWithFakeParts(after, cluster, "n1")
    const n2 = await startWithFakeParts(after, cluster, "n2")
    await pollUntil("a message from n1 to reach n2's `receive`, through the provided codec", () => {
      n1.send({ type: "Note", from: "n1", to: "n2" })
      return n2.calls.includes("receive Note from n1")
    })

    const port = cluster.n1?.client.port ?? 0
    const a = await Wire.open(port, after)
    const b = await Wire.open(port, after)
    const numbers = [await a.command("WHO"), await a.command("WHO"), await b.command("WHO")]
    const scenario = "`parts.ask` replies with its `connection`; two commands on one connection, then one on another"
    const [first, again, other] = numbers
    const isRight = numbers.every((reply) => /^:\d/.test(reply)) && first === again && first !== other
    assertTrue(isRight, { scenario, expected: "the same number twice, then another", got: show(numbers) })

    const utf8Bytes = (text: string) => Buffer.from(text).toString("latin1")
    assertEqual(
      await a.command("RAFT", "greet", "You", utf8Bytes("Zoë")),
      `$18\r\n${utf8Bytes("hello You,Zoë ☃")}\r\n`,
      "RAFT greet You Zoë, in UTF-8; `greet`, from `parts.commands`, returns `hello You,Zoë ☃`",
    )
    assertEqual(
      await a.command("RAFT", "quiet"),
      "$0\r\n\r\n",
      "RAFT quiet, from `parts.commands`, which returns an empty text",
    )
    for (const name of ["PINGS", "RAFTS"]) {
      assertStartsWith(await a.command(name), ":", `${name}, which is for \`parts.ask\``)
    }

    n1.engine.node = server("n1", { currentTerm: 3, leader: "n2", voters: ["n1", "n2"] })
    assertStartsWith(await a.command("CLUSTER", "SLOTS"), "*", "the engine's `node` now knows a leader; CLUSTER SLOTS")
    assertStartsWith(
      await a.command("WHO", "x".repeat(20_000)),
      ":",
      "a command of 20,000 bytes, with a `maxCommandBytes` of 30,000",
    )

    await n1.server.close()
    const expected = ["open", "start", "close the engine", "close the disk", "unlock"]
    assertEqual([...new Set(n1.calls)], expected, "a server is started and closed: the calls of its parts")
  })

  test(
    "10e.43",
    "a second server on the same journal fails to start and changes nothing",
    { rules: [47] },
    async ({ after }) => {
      const data = tempFolder(after)
      const first = await startOneServer(after, { cluster: await freeAddresses(3), data, timing: noElections })
      const journal = join(data, "n1.journal")
      const torn = readFileSync(journal, "utf8") + '{"currentTerm":' // as if the first server were still writing
      writeFileSync(journal, torn)

      const scenario = "startServer, while n1 is running in the same folder on different ports"
      for (const isNew of [true, false]) {
        await assertRejects(
          startOneServer(after, { cluster: await freeAddresses(3), data, isNew }),
          { name: "Error" },
          scenario,
        )
      }
      const now = readFileSync(journal, "utf8")
      assertTrue(now === torn, { scenario, expected: "an unchanged journal", got: show(now.slice(-80)) })

      await startOneServer(after, { cluster: await freeAddresses(3), data, id: "n2" }) // its journal is another file
      await first.close()
      await startOneServer(after, { cluster: await freeAddresses(3), data })
    },
  )

  test(
    "10e.44",
    "a server that has lost its journal does not start; a new server does",
    { rules: [48] },
    async ({ after }) => {
      const options = { cluster: await freeAddresses(1), id: "n1", data: tempFolder(after), timing: noElections }
      const journal = join(options.data, "n1.journal")
      const assertRefused = async (state: string): Promise<void> => {
        for (const more of [{ isNew: false }, {}]) {
          const starting = project.startServer({ ...options, ...more })
          after(async () => (await starting).close())
          await assertRejects(starting, { mentions: ["n1.journal"] }, `${state}; startServer with ${show(more)}`)
        }
      }

      writeFileSync(join(options.data, "n2.journal"), "another server's")
      await assertRefused("n1 has no journal")

      for (const isNew of [true, false]) await startAndClose(after, { ...options, isNew })
      writeFileSync(journal, "")
      await assertRefused("n1's journal is an empty file")

      await startAndClose(after, options)
      writeFileSync(journal, readFileSync(journal).subarray(0, 1))
      await assertRefused("n1's journal is truncated to one byte, so nothing is left of it")
    },
  )

  test("10e.45", "`isNew` does not erase a journal that is there", { rules: [48] }, async ({ after }) => {
    const testCluster = await startCluster(after, { servers: 1, timing: { election: [10, 20] } })
    for (const expected of [":1\r\n", ":2\r\n"]) {
      const wire = await testCluster.connect(await testCluster.leader())
      assertEqual(await wire.command("INCR", "n"), expected, "INCR n, before and after a restart with `isNew`")

      const before = await fetchStatus(testCluster, "n1")
      await testCluster.stop("n1")
      await testCluster.start("n1", { isNew: true, timing: noElections })
      const { currentTerm, lastIndex } = await fetchStatus(testCluster, "n1")
      assertEqual(
        [currentTerm, lastIndex],
        [before.currentTerm, before.lastIndex],
        "a restart with `isNew`: the term and the last index",
      )

      await testCluster.stop("n1")
      await testCluster.start("n1")
    }
  })

  test(
    "10e.46",
    "a journal with only a term, or a vote, is neither lost nor changed",
    { rules: [48] },
    async ({ after }) => {
      const options = { cluster: await freeAddresses(3), data: tempFolder(after), timing: noElections }
      const cases = [
        { saved: { currentTerm: 1 }, isNew: false },
        { saved: { currentTerm: 2 }, isNew: true },
        { saved: { currentTerm: 1, votedFor: "n2" }, isNew: true },
      ] as const

      for (const { saved, isNew } of cases) {
        const disk = new Disk()
        openIn(disk.open()).save(server("n1"), server("n1", saved))
        await startAndClose(after, { ...options, isNew }, disk.open())

        const scenario = `the journal has ${show(saved)}; the server is started with ${show({ isNew })}, and closed`
        assertMatches(openIn(disk.open()).node, { votedFor: null, ...saved }, `${scenario}: the journal`)
      }
    },
  )

  test("10e.49", "a server says what it drops from the end of its journal", { rules: [50] }, async ({ after }) => {
    const lines: string[] = []
    const options = {
      cluster: await freeAddresses(3),
      data: tempFolder(after),
      log: (line: string) => lines.push(line),
    }
    const reports = () => lines.filter((line) => line.includes("n1.journal") && line.includes("dropped")).length

    for (const isNew of [true, false]) await startAndClose(after, { ...options, isNew })
    assertEqual(reports(), 0, "a server starts twice: the lines that mention n1.journal and `dropped`")

    appendFileSync(join(options.data, "n1.journal"), '{"curr')
    const mentions = "the lines so far that mention n1.journal and `dropped`"
    await startAndClose(after, { ...options, isNew: false })
    assertEqual(reports(), 1, `its journal ends in the middle of a save: ${mentions}`)

    await startAndClose(after, options)
    assertEqual(reports(), 1, `it starts once more: ${mentions}`)

    appendFileSync(join(options.data, "n1.journal"), "{")
    await startAndClose(after, options)
    assertEqual(reports(), 2, `its journal ends after one byte of a save: ${mentions}`)

    const journal = join(options.data, "n1.journal")
    writeFileSync(journal, readFileSync(journal).subarray(0, 1))
    await startOneServer(after, options)
    assertEqual(reports(), 3, `a new server's journal has only one byte of its first save: ${mentions}`)

    const disk = new Disk()
    const change = both(newTerm(1), append("Zoë ☃"))
    openIn(disk.open()).save(server("n1"), change(server("n1")))
    for (const torn of ["", "{"]) {
      disk.open().append("n1.journal", Buffer.from(torn))
      await startAndClose(after, { ...options, cluster: await freeAddresses(3), data: tempFolder(after) }, disk.open())
      assertEqual(
        reports(),
        3 + torn.length,
        `a journal in a given folder has "Zoë ☃", then ${show(torn)}: ${mentions}`,
      )
    }
  })
})
