/** Tests whole servers as their clients see them. The servers run in this process, with real sockets and timers. */
import { setTimeout as wait } from "node:timers/promises"
import { awaiting, test, group, assertTrue, assertEqual, show, turns } from "#suite"
import { leader } from "../../support/raft/build.ts"
import { relaxedTiming, tempFolder, freeAddresses, pollUntil, pollFor } from "../../support/real-cluster/cluster.ts"
import {
  startOnDisks,
  assertStartsWith,
  assertPortsAreFree,
  startOneServer,
  fetchStatus,
  startCluster,
} from "../support/server/servers.ts"
import { Disk } from "../../support/disk/disk.ts"
import { project } from "../support/project.ts"
import { addresses } from "../../support/store/requests.ts"
import { passesInputsTogether } from "../support/server/watched-engine.ts"
import { request, Wire } from "../../support/sockets/wire.ts"

const showsLeaderChange = (reply: string): boolean => /^-(UNKNOWN|TRYAGAIN|MOVED|CLUSTERDOWN)/.test(reply)

group("10e", "The engine, and whole servers", { timeFactor: 4 }, () => {
  test("10e.2", "three servers elect a leader, and a client gets replies", { rules: [26] }, async ({ after }) => {
    const testCluster = await startCluster(after)
    const wire = await testCluster.connect(await testCluster.leader())
    assertEqual(await wire.command("SET", "k", "v"), "+OK\r\n", "SET k v at the leader")
    assertEqual(await wire.command("GET", "k"), "$1\r\nv\r\n", "GET k at the leader")
    assertStartsWith(await wire.command("NOPE"), "-ERR unknown command", "NOPE at the leader: project 1's reply")

    assertEqual(await wire.command("SESSION", "OPEN"), "$1\r\n1\r\n", "SESSION OPEN at the leader")
    assertEqual(await wire.command("SESSION", "ONCE", "1", "1", "INCR", "n"), ":1\r\n", "INCR n in the session")
    assertEqual(await wire.command("SESSION", "ONCE", "1", "1", "INCR", "n"), ":1\r\n", "the same number again")

    const wrong = await wire.command("SESSION", "CLOSE")
    assertStartsWith(wrong, "-ERR ", "SESSION CLOSE")
    assertTrue(!wrong.startsWith("-ERR unknown command"), {
      scenario: "SESSION CLOSE",
      expected: "the error from `toRequest`",
      got: show(wrong),
    })
  })

  test(
    "10e.3",
    "replies are in command order, however many commands are sent at once",
    { rules: [26] },
    async ({ after }) => {
      const testCluster = await startCluster(after, { timing: { ...relaxedTiming, timeoutMs: 10_000 } })
      const counts = Array.from({ length: 40 }, (_, i) => i + 1)
      const expected = counts.flatMap((i) => (i % 10 === 0 ? [`:${i}\r\n`, "+PONG\r\n"] : [`:${i}\r\n`]))

      let tries = 0
      // On a busy machine, the leader may change midway. If so, the old leader replies with errors and the test
      // retries.
      const got = await pollFor("replies from one leader", async () => {
        tries++
        const increment = request("INCR", `n${tries}`)
        const commands = counts.map((i) => (i % 10 === 0 ? increment + request("PING") : increment))

        const wire = await testCluster.connect(await testCluster.leader())
        wire.send(commands.join(""))
        const replies = await wire.replies(expected.length)
        return replies.some(showsLeaderChange) ? undefined : replies
      })
      assertEqual(got, expected, "40 INCRs and a PING after every tenth, sent at once: the replies")
    },
  )

  test(
    "10e.4",
    "a client that does not speak RESP gets an error; others are unaffected",
    { rules: [26] },
    async ({ after }) => {
      const testCluster = await startCluster(after)
      const leader = await testCluster.leader()

      const invalid = await testCluster.connect(leader)
      invalid.send("*x\r\n")
      const reply = await invalid.reply()
      assertStartsWith(reply, "-ERR ", "`*x` instead of a command")
      assertEqual(await invalid.untilEnd(), "", "`*x` instead of a command: what follows the error")

      const vanishing = await testCluster.connect(leader)
      vanishing.send(request("INCR", "n").repeat(20))
      vanishing.socket.destroy()
      const wire = await testCluster.connect(leader)
      assertEqual(
        await wire.command("PING"),
        "+PONG\r\n",
        "a client disconnected after 20 commands; PING from another client",
      )
      assertEqual(await wire.command("SET", "k", "v"), "+OK\r\n", "SET from the other client")

      const long = await wire.command("SET", "k", "x".repeat(20_000))
      assertStartsWith(long, "-ERR ", "SET with a value of 20,000 bytes")
      assertEqual(await wire.command("GET", "k"), "$1\r\nv\r\n", "GET k after that")
    },
  )

  test("10e.5", "a client that half-closes its connection gets all its replies", { rules: [26] }, async ({ after }) => {
    const testCluster = await startCluster(after)
    const wire = await testCluster.connect(await testCluster.leader())
    wire.send(request("SET", "k", "v") + request("INCR", "n") + request("GET", "k"))
    wire.socket.end()
    const got = [await wire.reply(), await wire.reply(), await wire.reply()]
    assertEqual(got, ["+OK\r\n", ":1\r\n", "$1\r\nv\r\n"], "SET k v, INCR n and GET k, then FIN: the replies")
  })

  test(
    "10e.8",
    "a server uses the timing that it is given, and defaults for the rest",
    { rules: [26] },
    async ({ after }) => {
      const withLongTimeout = await startCluster(after, { servers: 1, timing: { election: [600_000, 700_000] } })
      const withWideRange = await startCluster(after, { servers: 1, timing: { election: [1, 2e9] } })
      const withDefaults = await startCluster(after, { servers: 1, timing: { timeoutMs: 30_000 } })
      const withoutHeartbeats = await startCluster(after, {
        servers: 2,
        timing: { heartbeat: 600_000, election: [90, 130] },
      })

      let firstLeadersTerm = Infinity
      const replaced = pollUntil(
        "a new election, since `timing.heartbeat` is ten minutes and the leader sends nothing",
        async () => {
          const { currentTerm, leader } = await fetchStatus(withoutHeartbeats, "n1")
          if (leader !== null) firstLeadersTerm = Math.min(firstLeadersTerm, currentTerm)
          return currentTerm > firstLeadersTerm
        },
      )
      // Wait until the server with default timeouts leads, and then 160 ms more. Default timeouts differ by at most 150
      // ms, so by then any server that wrongly uses them has started an election.
      const defaultTimeoutsPassed = withDefaults.leader().then(() => wait(160))
      await Promise.all([replaced, defaultTimeoutsPassed])

      const scenario = "a single server whose election timeout is ten minutes: its role"
      assertEqual((await fetchStatus(withLongTimeout, "n1")).role, "follower", scenario)
      assertEqual(
        (await fetchStatus(withWideRange, "n1")).role,
        "follower",
        "the election timeout is between 1 ms and three weeks: its role",
      )
    },
  )

  test("10e.10", "writes that could not be saved are not acknowledged", { rules: [27] }, async ({ after }) => {
    const writeWithFullFollowers = async () => {
      const { testCluster, diskOf } = await startOnDisks(after, { ...relaxedTiming, timeoutMs: 1_500 })
      const leader = await testCluster.leader()
      const wire = await testCluster.connect(leader)
      assertEqual(await wire.command("SET", "k", "1"), "+OK\r\n", "SET k 1 at the leader")

      for (const id of testCluster.runningIds) diskOf(id).isFull = id !== leader
      return { testCluster, diskOf, leader, reply: await wire.command("SET", "k", "2") }
    }

    let attempt = await writeWithFullFollowers()
    // On a busy machine, another server may be the leader by now. If so, no save was attempted, so the test retries.
    for (let i = 0; i < 3 && /^-(MOVED|CLUSTERDOWN)/.test(attempt.reply); i++) attempt = await writeWithFullFollowers()

    const { testCluster, diskOf, leader, reply } = attempt
    const scenario = "the disks of both followers are full; SET k 2 at the leader"
    assertTrue(!reply.startsWith("+"), { scenario, expected: "UNKNOWN, or any other error", got: show(reply) })

    diskOf(leader).isFull = true
    const alone = await testCluster.connect(leader)
    const last = await alone.command("SET", "k", "3") // there may be no reply, because the server may stop
    assertTrue(!last.startsWith("+"), {
      scenario: `${scenario}; then the leader's disk also fills up`,
      expected: "an error",
      got: show(last),
    })
  })

  test(
    "10e.13",
    "without a majority, a client gets UNKNOWN when `timeoutMs` runs out",
    { rules: [28] },
    async ({ after }) => {
      const testCluster = await startCluster(after, { timing: { ...relaxedTiming, timeoutMs: 150 } })
      const leader = await testCluster.leader()
      const wire = await testCluster.connect(leader)
      for (const id of testCluster.runningIds.filter((other) => other !== leader)) await testCluster.stop(id)

      wire.send(request("SET", "k", "v"))
      let reply: string | undefined
      void wire.reply().then((text) => (reply = text))
      // Wait up to 3 s for the reply, which is less than the default `timeoutMs`. The wait is made of many short ones,
      // so that a busy machine stretches it as much as it delays the server.
      for (let i = 0; i < 120 && reply === undefined; i++) await wait(25)
      assertStartsWith(
        reply ?? "no reply in 3 s",
        "-UNKNOWN ",
        "SET k v with both followers stopped and a `timeoutMs` of 150 ms",
      )
    },
  )

  test(
    "10e.15",
    "a leader with hundreds of pending writes answers them all",
    { rules: [26, 29] },
    async ({ after }) => {
      const testCluster = await startCluster(after, { timing: { ...relaxedTiming, timeoutMs: 30_000 } })
      const expected = Array.from({ length: 200 }, (_, i) => `:${i + 1}\r\n`)

      let tries = 0
      // On a busy machine, the leader may change. If so, the test retries.
      const got = await pollFor("replies from one leader", async () => {
        const wire = await testCluster.connect(await testCluster.leader())
        tries++
        wire.send(request("INCR", `n${tries}`).repeat(expected.length))
        const replies = await wire.replies(expected.length)
        return replies.some(showsLeaderChange) ? undefined : replies
      })
      assertEqual(got, expected, "200 INCRs sent at once: the replies")
    },
  )

  test(
    "10e.17",
    "a paused leader is replaced, and becomes a follower when resumed",
    { rules: [30], points: 0 },
    async ({ after }) => {
      const testCluster = await startCluster(after)
      const first = await testCluster.leader()
      const before = (await fetchStatus(testCluster, first)).currentTerm
      assertEqual(await testCluster.console(first, "pause"), "paused", "RAFT pause, at the leader")

      const waiting = await testCluster.connect(first)
      waiting.send(request("INCR", "n"))

      const second = await pollFor("another leader", async () => {
        for (const id of testCluster.runningIds.filter((other) => other !== first)) {
          if ((await fetchStatus(testCluster, id)).role === "leader") return id
        }
        return undefined
      })
      assertEqual(
        (await fetchStatus(testCluster, first)).role,
        "leader",
        "the paused server still believes it is the leader",
      )

      const wire = await testCluster.connect(second)
      assertEqual(await wire.command("INCR", "n"), ":1\r\n", "INCR n at the new leader")

      await testCluster.console(first, "resume")
      await pollUntil("the resumed server to become a follower in a later term", async () => {
        const { role, currentTerm } = await fetchStatus(testCluster, first)
        return role !== "leader" && currentTerm > before
      })
      const late = await waiting.reply()
      assertStartsWith(late, "-", "INCR n, sent to the paused leader, which is then resumed")
    },
  )

  test(
    "10e.18",
    "after a stepdown, a new term starts and the service continues",
    { rules: [30], points: 0 },
    async ({ after }) => {
      const testCluster = await startCluster(after)
      const first = await testCluster.leader()
      const before = (await fetchStatus(testCluster, first)).currentTerm

      await testCluster.console(first, "stepdown")
      const next = await testCluster.leader()
      assertTrue((await fetchStatus(testCluster, next)).currentTerm > before, {
        scenario: "RAFT stepdown, at the leader",
        expected: "a later term",
        got: "the same",
      })

      const follower = testCluster.runningIds.find((id) => id !== next) ?? ""
      const answer = await testCluster.console(follower, "stepdown")
      assertTrue(answer.includes(follower), {
        scenario: "RAFT stepdown, at a follower",
        expected: "a reply that names the follower",
        got: show(answer),
      })
    },
  )

  test(
    "10e.23",
    "close ends pending requests, frees both ports, and can be called twice",
    { rules: [31], points: 0 },
    async ({ after }) => {
      const testCluster = await startCluster(after)
      const leader = await testCluster.leader()
      const others = testCluster.runningIds.filter((id) => id !== leader)
      for (const id of others) await testCluster.stop(id)

      const wire = await testCluster.connect(leader)
      wire.send(request("SET", "k", "v"))
      await testCluster.stop(leader)
      await wire.untilEnd()
      for (const id of Object.keys(testCluster.cluster)) await testCluster.start(id)

      const cluster = await freeAddresses(1)
      const disk = new Disk()
      const server = await startOneServer(after, { cluster }, disk.open())
      const idle = await Wire.open(cluster.n1?.client.port ?? 0, after)
      await idle.command("GET", "k")
      const state = await Promise.race([server.ended, turns().then(() => "pending")])
      assertEqual(state, "pending", "`ended`, before `close`")

      const { closed } = disk
      void server.close()
      await server.close()
      assertEqual(
        disk.closed > closed,
        true,
        "close is called twice, and the second call is awaited: is the journal closed?",
      )
      await assertPortsAreFree(cluster, "a server is closed")
      await idle.untilEnd()

      await server.close()
      assertEqual(await awaiting("`ended`", server.ended), null, "the result of `ended` after a server is closed")
    },
  )

  test(
    "10e.27",
    "a server whose disk fails shuts itself down, and `ended` has the error",
    { rules: [27, 31], points: 0 },
    async ({ after }) => {
      const disk = new Disk()
      const timing = { election: [10, 20] } as const
      const options = { cluster: await freeAddresses(1), data: tempFolder(after), timing }
      const server = await startOneServer(after, options, disk.open())
      const wire = await Wire.open(options.cluster.n1?.client.port ?? 0, after)
      await pollUntil("SET k 1 to succeed", async () => (await wire.command("SET", "k", "1")) === "+OK\r\n")

      disk.isFull = true
      const scenario = "the disk of a single server is full; SET k 2"
      const reply = await wire.command("SET", "k", "2")
      assertTrue(!reply.startsWith("+"), { scenario, expected: "an error, or no reply", got: show(reply) })

      const ended = await awaiting("`ended`, after a save has failed", server.ended)
      const isTheError = ended instanceof Error && `${ended.message} ${String(ended.cause)}`.includes("ENOSPC")
      assertTrue(isTheError, {
        scenario: `${scenario}: the result of \`ended\``,
        expected: "the disk's error",
        got: show(ended),
      })
      await assertPortsAreFree(options.cluster, `${scenario}; the server has ended`)

      disk.isFull = false
      await startOneServer(after, { ...options, isNew: false }, disk.open())
    },
  )

  test(
    "10e.33",
    "when the leader stops, a new one is elected and no write is lost",
    { rules: [32] },
    async ({ after }) => {
      const testCluster = await startCluster(after)
      const first = await testCluster.leader()
      const wire = await testCluster.connect(first)
      assertEqual(await wire.command("SET", "k", "v"), "+OK\r\n", "SET k v at the leader")

      await testCluster.stop(first)
      const second = await testCluster.leader()
      const again = await testCluster.connect(second)
      assertEqual(await again.command("GET", "k"), "$1\r\nv\r\n", "GET k at the new leader")
      assertEqual(await again.command("SET", "k", "w"), "+OK\r\n", "SET k w at the new leader")

      await testCluster.start(first)
      const { commitIndex } = await fetchStatus(testCluster, second)
      await pollUntil("the restarted former leader to apply the committed entries", async () => {
        const { lastApplied } = await fetchStatus(testCluster, first)
        return lastApplied >= commitIndex
      })
    },
  )

  test(
    "10e.34",
    "after all servers restart, acknowledged writes are still there",
    { rules: [14, 32] },
    async ({ after }) => {
      const testCluster = await startCluster(after)
      const wire = await testCluster.connect(await testCluster.leader())
      for (let i = 1; i <= 20; i++) assertEqual(await wire.command("INCR", "n"), `:${i}\r\n`, `INCR n, number ${i}`)

      const ids = testCluster.runningIds
      await testCluster.stopAll()
      for (const id of ids) await testCluster.start(id)

      const later = await testCluster.connect(await testCluster.leader())
      assertEqual(
        await later.command("INCR", "n"),
        ":21\r\n",
        "the next INCR after 20 INCRs and a restart of all servers",
      )
    },
  )

  test("10e.36", "hundreds of writes that arrive together need far fewer saves", { rules: [41] }, async ({ after }) => {
    // Call `handleAll` directly, so that the test fails with "not written" if the student has not written it. Inside a
    // server, that error would only look like a closed port.
    project.handleAll(addresses, project.startReplica<string>(leader("n1")), [])
    // The rules allow an engine to handle inputs one by one, and such an engine cannot save less often.
    if (!(await passesInputsTogether(after))) return

    const { testCluster, diskOf } = await startOnDisks(after, { ...relaxedTiming, timeoutMs: 30_000 })
    const leaderId = await testCluster.leader()
    const wire = await testCluster.connect(leaderId)
    await wire.command("SET", "n", "0")

    // The followers' saves do not count, since project 5 allows a leader to send one entry at a time.
    const before = diskOf(leaderId).fsyncs
    wire.send(request("INCR", "n").repeat(300))
    for (let i = 0; i < 300; i++) await wire.reply()

    const saves = diskOf(leaderId).fsyncs - before
    assertTrue(saves <= 100, {
      scenario: "300 INCRs sent at once to a three-server cluster",
      expected: "at most 100 saves on the leader",
      got: String(saves),
    })
  })

  test(
    "10e.37",
    "a follower redirects clients to the leader and replies to PING",
    { rules: [9, 45] },
    async ({ after }) => {
      const testCluster = await startCluster(after)
      const leader = await testCluster.leader()
      const wire = await testCluster.connect(await testCluster.follower())

      const moved = await pollFor("a follower that knows the leader", async () => {
        const reply = await wire.command("SET", "k", "v")
        return reply.startsWith("-MOVED") ? reply : undefined
      })
      const [, slot, ...where] = moved.split(" ")
      assertEqual(where, [`127.0.0.1:${testCluster.port(leader)}\r\n`], "SET k v at a follower: the redirect address")
      assertTrue(/^\d+$/.test(slot ?? ""), {
        scenario: "SET k v at a follower",
        expected: "-MOVED <slot> host:port",
        got: show(moved),
      })

      assertEqual(await wire.command("PING"), "+PONG\r\n", "PING at a follower")
      assertEqual(await wire.command("PING", "hello"), "$5\r\nhello\r\n", "PING hello at a follower")
      assertEqual(await wire.command("ECHO", "hello"), "$5\r\nhello\r\n", "ECHO hello at a follower")
    },
  )

  test("10e.38", "a lone server has no known leader but replies to PING", { rules: [10, 45] }, async ({ after }) => {
    const cluster = await freeAddresses(3)
    await startOneServer(after, { cluster })
    const wire = await Wire.open(cluster.n1?.client.port ?? 0, after)
    assertEqual(await wire.command("PING"), "+PONG\r\n", "one of three servers is running; PING")
    const down = await wire.command("SET", "k", "v")
    assertStartsWith(down, "-CLUSTERDOWN ", "one of three servers is running; SET k v")
  })
})
