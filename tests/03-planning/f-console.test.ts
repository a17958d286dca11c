/** Tests of a server's console: `runLine`, and the commands `ping` and `peers`. */
import { awaiting, test, group, assertTrue, assertMatches, assertEqual, show, turns, type After } from "#suite"
import type {
  Cluster,
  ConsoleCommands,
  NetCommands,
  PeerStatus,
  Ping,
  Packet,
} from "../../projects/03-planning/contract.ts"
import { project } from "./support/project.ts"
import { clusterOf } from "../support/sockets/peers.ts"

const peer = (id: string, more: Partial<PeerStatus> = {}): PeerStatus => ({
  id,
  address: { host: "127.0.0.1", port: 7000 + Number(id.slice(1)) },
  connected: true,
  queued: 0,
  dropped: 0,
  ...more,
})

interface Console extends NetCommands {
  /** What has been sent so far. */
  readonly sent: readonly Ping[]
  run(line: string): Promise<string>
}

/** n1's console, on a fake network that only records what is sent; `onSend` may reply immediately. */
function fakeConsole(
  { peers = [peer("n2"), peer("n3")], timeoutMs = 10_000 }: { peers?: readonly PeerStatus[]; timeoutMs?: number } = {},
  onSend?: (ping: Ping) => void,
): Console {
  const sent: Ping[] = []
  const send = (ping: Ping) => {
    sent.push(ping)
    onSend?.(ping)
  }

  const made = project.netCommands({ id: "n1", net: { send, peers: () => peers }, timeoutMs })
  return {
    commands: made.commands,
    onPing: (ping) => made.onPing(ping),
    sent,
    run: (line) => runLine(line, made.commands),
  }
}

const pong = (to: Ping, more: Partial<Ping> = {}): Ping => ({
  type: "Pong",
  from: to.to,
  to: to.from,
  nonce: to.nonce,
  ...more,
})

function assertAlive(output: string, server: string, scenario: string): void {
  const fits = new RegExp(`^${server} is alive \\(\\d+(\\.\\d+)? ms\\)$`).test(output)
  assertTrue(fits, {
    scenario,
    expected: `“${server} is alive (1.2 ms)”, showing the round-trip time`,
    got: show(output),
  })
}

function assertSilent(output: string, server: string, scenario: string): void {
  assertTrue(output.startsWith(`${server} does not answer`), {
    scenario,
    expected: `“${server} does not answer …”`,
    got: show(output),
  })
}

/** Checks that `count` Pings have been sent, and returns the last one. */
async function lastPing(console: Console, count: number, scenario: string): Promise<Ping> {
  await turns()
  const last = console.sent.at(-1)
  assertEqual(console.sent.length, count, `${scenario}: Pings sent`)
  return last ?? { type: "Ping", from: "", to: "", nonce: Number.NaN }
}

/** Commands for testing `runLine`. */
const echo: ConsoleCommands = {
  echo: { usage: "echo <word> …", help: "prints the words", run: (args) => args.join("|") },
  later: { usage: "later", help: "answers a little later", run: () => Promise.resolve("now") },
  fail: {
    usage: "fail",
    help: "throws",
    run: () => {
      throw new Error("the disk is full")
    },
  },
  reject: {
    usage: "reject",
    help: "rejects",
    run: () => Promise.reject(new Error("the disk is still full")),
  },
}

async function runLine(line: string, commands: ConsoleCommands = echo): Promise<string> {
  return awaiting(`the output of “${line}”`, project.runLine(commands, line))
}

function assertMentions(output: string, words: readonly string[], scenario: string): void {
  assertTrue(
    words.every((word) => output.includes(word)),
    { scenario, expected: `output containing ${words.join(", ")}`, got: show(output) },
  )
}

group("3f", "The console", () => {
  test("3f.1", "`ping` sends a Ping and reports how long the Pong took", { rules: [33] }, async () => {
    const console = fakeConsole()
    const output = console.run("ping n2")
    const ping = await lastPing(console, 1, "“ping n2” typed at n1")
    assertMatches(ping, { type: "Ping", from: "n1", to: "n2" }, "what “ping n2” sends")

    console.onPing(pong(ping))
    assertAlive(await output, "n2", "“ping n2”, then n2's Pong")
  })

  test("3f.2", "the Pong may arrive before `send` has returned", { rules: [33] }, async () => {
    const console = fakeConsole({}, (ping) => {
      console.onPing(pong(ping))
    })
    assertAlive(await console.run("ping n3"), "n3", "a network whose `send` calls onPing synchronously")
  })

  test("3f.3", "two concurrent pings each get their own result", { rules: [33] }, async () => {
    const console = fakeConsole()
    let first = ""
    const one = console.run("ping n2").then((output) => (first = output))
    const two = console.run("ping n3")
    await lastPing(console, 2, "“ping n2” and “ping n3” concurrently")

    const [toN2, toN3] = console.sent
    if (!toN2 || !toN3) return
    assertTrue(toN2.nonce !== toN3.nonce, {
      scenario: "two concurrent pings",
      expected: "two different nonces",
      got: `${toN2.nonce} twice`,
    })

    console.onPing(pong(toN3))
    assertAlive(await two, "n3", "n3's Pong arrives first")
    assertEqual(first, "", "n3's Pong has arrived: the output of “ping n2” so far")

    console.onPing(pong(toN2))
    assertAlive(await one, "n2", "n2's Pong arrives second")
  })

  test("3f.4", "two concurrent pings to the same server each get a result", { rules: [33] }, async () => {
    const console = fakeConsole()
    const both = [console.run("ping n2"), console.run("ping n2")]
    await lastPing(console, 2, "two concurrent “ping n2” commands")
    for (const ping of console.sent) console.onPing(pong(ping))
    for (const output of both) assertAlive(await output, "n2", "two concurrent “ping n2” commands, then both Pongs")
  })

  test("3f.5", "`ping` reports that a server did not respond", { rules: [34] }, async () => {
    const console = fakeConsole({ timeoutMs: 5 })
    assertSilent(await console.run("ping n2"), "n2", "“ping n2” gets no Pong; the timeout is 5 ms")
    assertSilent(await console.run("ping n3"), "n3", "then “ping n3” gets no Pong")
  })

  test("3f.6", "`ping` ignores a Pong with the wrong nonce or from the wrong server", { rules: [34] }, async () => {
    const wrong = fakeConsole({ timeoutMs: 250 })
    const output = wrong.run("ping n2")
    const ping = await lastPing(wrong, 1, "“ping n2”")

    wrong.onPing(pong(ping, { nonce: ping.nonce + 1 }))
    wrong.onPing(pong(ping, { nonce: ping.nonce - 1 }))
    wrong.onPing(pong(ping, { from: "n3" }))
    assertSilent(
      await output,
      "n2",
      "“ping n2”; Pongs arrive from n2 with other nonces, and from n3 with the right one",
    )
  })

  test("3f.7", "a late Pong is not matched to a later ping; a duplicate is harmless", { rules: [34] }, async () => {
    const console = fakeConsole({ timeoutMs: 150 })
    assertSilent(await console.run("ping n2"), "n2", "the first “ping n2” gets no Pong")

    const late = await lastPing(console, 1, "the first “ping n2”")
    const second = console.run("ping n2")
    await lastPing(console, 2, "a second “ping n2”")
    console.onPing(pong(late))
    assertSilent(await second, "n2", "a second “ping n2”, during which the first one's Pong arrives")

    const third = console.run("ping n2")
    const ping = await lastPing(console, 3, "a third “ping n2”")
    console.onPing(pong(ping))
    console.onPing(pong(ping))
    assertAlive(await third, "n2", "a third “ping n2”, whose Pong arrives twice")

    console.onPing(pong(ping))
    console.onPing(pong(late))
  })

  test("3f.8", "an unknown server is not pinged; the output lists the known servers", { rules: [35] }, async () => {
    const console = fakeConsole()
    for (const line of ["ping", "ping n9", "ping constructor", "ping N2"]) {
      assertMentions(await console.run(line), ["n2", "n3"], `“${line}” at n1, whose peers are n2 and n3`)
    }

    const unknown = await console.run("ping n9")
    const itself = await console.run("ping n1")
    assertMentions(unknown, ["n9"], "“ping n9”")
    assertMentions(itself, ["n1"], "“ping n1” at n1 itself")
    const differs = itself !== unknown.replaceAll("n9", "n1")
    assertTrue(differs, {
      scenario: "“ping n1” at n1 itself",
      expected: "output that says that n1 is this server, not an unknown one",
      got: show(itself),
    })
    assertEqual(console.sent, [], "what these commands sent")
  })

  test("3f.9", "the reply to a Ping is a Pong with the same nonce", { rules: [36] }, async () => {
    const console = fakeConsole()
    console.onPing({ type: "Ping", from: "n3", to: "n1", nonce: 4711 })
    await turns()
    assertMatches(
      console.sent,
      [{ type: "Pong", from: "n1", to: "n3", nonce: 4711 }],
      "what is sent when a Ping from n3 arrives",
    )
  })

  test(
    "3f.10",
    "a Ping that arrives while `ping` is waiting does not count as the reply",
    { rules: [36] },
    async () => {
      const console = fakeConsole({ timeoutMs: 150 })
      const output = console.run("ping n2")
      const ping = await lastPing(console, 1, "“ping n2”")
      console.onPing({ type: "Ping", from: "n2", to: "n1", nonce: ping.nonce })
      assertSilent(await output, "n2", "“ping n2”, then a Ping from n2 that happens to have the same nonce")
    },
  )

  test(
    "3f.11",
    "`peers` shows each peer's address, connection status and message counts",
    { rules: [37] },
    async () => {
      const peers = [
        peer("n2"),
        peer("n3", { connected: false, queued: 17, dropped: 4 }),
        peer("n4", { address: { host: "::1", port: 9 } }),
      ]
      const output = await fakeConsole({ peers }).run("peers")
      const lines = output.split("\n")
      assertEqual(lines.length, 3, `the number of lines in the output of “peers”, with three peers: ${show(output)}`)

      const [lineOfN2 = "", lineOfN3 = "", lineOfN4 = ""] = lines
      assertMentions(lineOfN2, ["n2", "127.0.0.1:7002", "connected"], "the line for n2, which is connected")
      assertTrue(!lineOfN2.includes("not connected"), {
        scenario: "the line for n2, which is connected",
        expected: "connected",
        got: "not connected",
      })
      assertMentions(
        lineOfN3,
        ["n3", "127.0.0.1:7003", "not connected", "17", "4"],
        "the line for n3: not connected, 17 messages queued, 4 dropped",
      )
      assertMentions(lineOfN4, ["n4", "[::1]:9"], "the line for n4, whose host is ::1")
    },
  )

  test("3f.12", "a line's first word is the command, and the rest are its arguments", { rules: [38] }, async () => {
    assertEqual(await runLine("echo a b"), "a|b", "“echo a b”")
    assertEqual(await runLine("  echo\t a   b  "), "a|b", "“echo a b” with extra spaces and a tab")
    assertEqual(await runLine("echo"), "", "“echo” alone")
    assertEqual(await runLine("later"), "now", "a command that returns a Promise")
  })

  test("3f.13", "an empty line produces empty output", { rules: [38] }, async () => {
    for (const line of ["", "   ", "\t"]) assertEqual(await runLine(line), "", `the line ${show(line)}`)
  })

  test(
    "3f.14",
    "for an unknown command, the output mentions it and lists the known commands",
    { rules: [39] },
    async () => {
      for (const name of ["frobnicate", "constructor", "__proto__", "toString", "ECHO"]) {
        assertMentions(await runLine(`${name} x`), [name, "echo", "later", "help"], `the line “${name} x”`)
      }
    },
  )

  test(
    "3f.15",
    "`help` prints a line for each command, with its usage and its help text",
    { rules: [40] },
    async () => {
      const lines = (await runLine("help")).split("\n")
      for (const { usage, help } of Object.values(echo)) {
        const line = lines.find((text) => text.includes(usage) && text.includes(help))
        const commandsOnLine = Object.values(echo).filter((command) => line?.includes(command.help))
        const hasOwnLine = commandsOnLine.length === 1
        assertTrue(hasOwnLine, {
          scenario: "“help”",
          expected: `a separate line with “${usage}” and “${help}”`,
          got: show(lines),
        })
      }

      assertMentions(await runLine("help"), ["help"], "“help” itself is a command")
      assertMentions(
        await fakeConsole().run("help"),
        ["ping <server>", "peers"],
        "“help” with the commands from netCommands",
      )
    },
  )

  test("3f.16", "when a command fails, the output is the error message", { rules: [41] }, async () => {
    assertEqual(await runLine("fail"), "the disk is full", "“fail”, a command that fails")
    assertEqual(await runLine("reject"), "the disk is still full", "“reject”, a command that rejects")
  })

  test("3f.17", "n1 can ping n2 over a real network", { rules: [33, 37] }, async ({ after }) => {
    const cluster = await clusterOf("n1", "n2")
    const one = await startConsole("n1", after, cluster)
    await startConsole("n2", after, cluster)
    assertAlive(await runLine("ping n2", one.commands), "n2", "“ping n2”, while n2 is running")

    const peers = await runLine("peers", one.commands)
    assertMentions(peers, ["n2", "connected"], "“peers” after the ping")
    assertTrue(!peers.includes("not connected"), {
      scenario: "“peers” after the ping",
      expected: "n2 to be connected",
      got: show(peers),
    })
  })
})

/** Starts a server using the `RaftNet`, codec and commands from the project under test. */
async function startConsole(id: string, after: After, cluster: Cluster): Promise<NetCommands> {
  // The network and the console each need the other, so the console is assigned afterwards.
  const made: { console?: NetCommands } = {}
  const net = await project.startRaftNet<Packet>({
    cluster,
    id,
    codec: {
      encode: (packet) => project.encodeMessage(packet),
      decode: (data) => project.decodeMessage(data),
    },
    onMessage: (packet) => {
      if (packet.type === "Ping" || packet.type === "Pong") made.console?.onPing(packet)
    },
    backoff: { first: 1, max: 4 },
    silence: 3_600_000, // a busy machine may be slow
  })
  after(() => net.close())

  made.console = project.netCommands({ id, net, timeoutMs: 3000 })
  return made.console
}
