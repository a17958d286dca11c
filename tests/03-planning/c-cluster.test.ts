/** Tests of `parseCluster`, which validates the file that lists a cluster's servers and their addresses. */
import { test, group, assertTrue, assertMatches, assertEqual, show, assertThrows } from "#suite"
import { project } from "./support/project.ts"

/** A server as it appears in a cluster file: n1 has ports 7001 and 8001, and so on. */
const server = (n: number, more: object = {}): object => ({
  id: `n${n}`,
  raft: `127.0.0.1:${7000 + n}`,
  client: `127.0.0.1:${8000 + n}`,
  ...more,
})

/** Like `server`, but omits `key`. */
const without = (n: number, key: string): object =>
  Object.fromEntries(Object.entries(server(n)).filter(([name]) => name !== key))

/**
 * Checks that the file is rejected. The error must have a separate line for each problem, containing all the words
 * listed for it.
 */
function assertRefusesAll(json: unknown, problems: readonly (readonly string[])[], scenario: string): void {
  const error = assertThrows(() => project.parseCluster(json), { name: "Error" }, scenario)
  const lines = error.message.split("\n")

  const formatWords = (words: readonly string[]) => words.map((word) => show(word)).join(" and ")
  const all = problems.map(formatWords).join("; ")
  assertTrue(hasLineForEach(problems, lines), {
    scenario,
    expected: `an error with a separate line for each problem, mentioning ${all}`,
    got: show(lines),
  })
}

/**
 * Whether each problem can be matched to its own line. A line may contain the words for several problems, but counts
 * for only one.
 */
function hasLineForEach(problems: readonly (readonly string[])[], lines: readonly string[]): boolean {
  const [words, ...others] = problems
  if (words === undefined) return true

  return lines.some((line, i) => {
    const hasAllWords = words.every((word) => line.includes(word))
    return hasAllWords && hasLineForEach(others, lines.toSpliced(i, 1))
  })
}

group("3c", "The cluster's configuration", () => {
  test("3c.1", "parseCluster turns a list of servers into a cluster", { rules: [9] }, () => {
    const expected = {
      n1: { raft: { host: "127.0.0.1", port: 7001 }, client: { host: "127.0.0.1", port: 8001 } },
      n2: { raft: { host: "127.0.0.1", port: 7002 }, client: { host: "127.0.0.1", port: 8002 } },
    }
    const cluster = project.parseCluster([server(1), server(2)])
    assertMatches(cluster, expected, "parseCluster with n1 and n2")
    assertEqual(Object.keys(cluster).toSorted(), ["n1", "n2"], "parseCluster with n1 and n2: the ids")
    assertEqual(Object.keys(project.parseCluster([server(1)])), ["n1"], "a single-server cluster")
  })

  test("3c.2", "hosts may be names, IPv4 or IPv6 addresses; ports range from 1 to 65535", { rules: [9] }, () => {
    const addresses = [
      { text: "localhost:1", host: "localhost", port: 1 },
      { text: "raft-3.example.org:65535", host: "raft-3.example.org", port: 65_535 },
      { text: "10.0.0.3:80", host: "10.0.0.3", port: 80 },
      { text: "[::1]:7001", host: "::1", port: 7001 },
      { text: "[2001:db8::7]:443", host: "2001:db8::7", port: 443 },
    ]

    for (const { text, host, port } of addresses) {
      for (const key of ["raft", "client"] as const) {
        const { n1 } = project.parseCluster([server(1, { [key]: text })])
        assertMatches(n1?.[key], { host, port }, `the ${key} address ${show(text)}`)
      }
    }
  })

  test("3c.3", "anything but a list of servers is rejected", { rules: [10, 11] }, () => {
    for (const json of [null, undefined, "n1", 7, true, {}, { n1: server(1) }]) {
      assertThrows(() => project.parseCluster(json), { name: "Error" }, `parseCluster(${show(json)})`)
    }
    assertThrows(() => project.parseCluster([]), { name: "Error" }, "parseCluster([]), a cluster with no servers")

    for (const item of [null, "n1", 7, []]) {
      assertRefusesAll([server(1), item], [["2"]], `parseCluster([n1, ${show(item)}])`)
    }
  })

  test(
    "3c.4",
    "a server id must consist of 1 to 32 letters, digits, hyphens, underscores or dots",
    { rules: [11] },
    () => {
      for (const id of ["", "n 1", "n/1", "n1\n", "é", "x".repeat(33), 1, null, ["n1"], { id: "n1" }]) {
        assertRefusesAll([server(1), server(2, { id })], [["2", "id"]], `a second server whose id is ${show(id)}`)
      }
      assertRefusesAll([without(1, "id")], [["1", "id"]], "a server without an id")

      for (const id of ["a", "N-1", "n_1", "eu.west.1", "7", "x".repeat(32)]) {
        assertEqual(Object.keys(project.parseCluster([server(1, { id })])), [id], `a server whose id is ${show(id)}`)
      }
    },
  )

  test("3c.5", "a missing address is rejected; the error mentions the server and the key", { rules: [11] }, () => {
    for (const key of ["raft", "client"]) {
      assertRefusesAll([server(1), without(2, key)], [["n2", key]], `n2 without a ${key} address`)
    }
  })

  test("3c.6", "an invalid address is rejected; the error mentions the server and the key", { rules: [11] }, () => {
    const bad = [
      "",
      "127.0.0.1",
      "127.0.0.1:",
      ":7001",
      "7001",
      "127.0.0.1:port",
      "127.0.0.1:70.1",
      "127.0.0.1:-1",
      "127.0.0.1:+7",
      "127.0.0.1:0x50",
      "127.0.0.1:1e3",
      "127.0.0.1: 7001",
      "my host:7001",
      "127.0.0.1:7001 ",
      "127.0.0.1:7001\n",
      "::1:7001",
      "[::1]",
      "[]:7001",
      7001,
      null,
      ["127.0.0.1:7001"],
      { host: "127.0.0.1", port: 7001 },
    ]

    for (const key of ["raft", "client"]) {
      for (const address of bad) {
        assertRefusesAll(
          [server(1), server(2, { [key]: address })],
          [["n2", key]],
          `n2's ${key} address is ${show(address)}`,
        )
      }
    }
  })

  test(
    "3c.7",
    "a port below 1 or above 65535 is rejected; the error mentions the server and the key",
    { rules: [11] },
    () => {
      for (const key of ["raft", "client"]) {
        for (const port of ["0", "65536", "99999999999999999999"]) {
          const address = `127.0.0.1:${port}`
          assertRefusesAll([server(1, { [key]: address })], [["n1", key]], `n1's ${key} address is ${show(address)}`)
        }
      }
    },
  )

  test("3c.8", "an unknown key is rejected; the error mentions the server and the key", { rules: [11] }, () => {
    assertRefusesAll([server(1), server(2, { rafft: "127.0.0.1:7009" })], [["n2", "rafft"]], "n2 has the key rafft")
    assertRefusesAll([server(1, { port: 7 }), server(2)], [["n1", "port"]], "n1 has the key port")
  })

  test("3c.9", "a duplicate id is rejected; the error mentions it", { rules: [12] }, () => {
    const first = server(1)
    const second = server(2, { id: "n1" })
    assertRefusesAll([first, second], [["n1"]], "two servers named n1, with different addresses")
    assertRefusesAll([first, server(3), second, server(4)], [["n1"]], "servers named n1, n3, n1 and n4")
  })

  test("3c.10", "a duplicate raft or client address is rejected; the error mentions it", { rules: [12] }, () => {
    const raft = "127.0.0.1:7001"
    const client = "127.0.0.1:8001"
    const other = "[::1]:5"
    assertRefusesAll([server(1), server(2, { raft })], [[raft]], "n1 and n2 with the same raft address")
    assertRefusesAll([server(1), server(2, { client })], [[client]], "n1 and n2 with the same client address")
    assertRefusesAll([server(1), server(2, { client: raft })], [[raft]], "n2's client address is n1's raft address")
    assertRefusesAll([server(1, { client: raft })], [[raft]], "n1's client address is its own raft address")

    const apart = [server(1, { raft: other }), server(2), server(3, { client: other })]
    assertRefusesAll(apart, [[other]], "n1 and n3 both use [::1]:5")

    const near = [server(1), server(2, { raft: "127.0.0.2:7001", client: "127.0.0.1:17001" })]
    assertEqual(
      Object.keys(project.parseCluster(near)),
      ["n1", "n2"],
      "the same port on two hosts, and two ports on one host",
    )
  })

  test("3c.11", "one error lists all problems in a file, each on its own line", { rules: [10] }, () => {
    const json = [
      server(1, { raft: "127.0.0.1:0", colour: "red" }),
      without(2, "client"),
      server(3, { raft: "nowhere", client: "127.0.0.1:65536" }),
      { raft: "127.0.0.1:7004", client: "127.0.0.1:8004" },
      server(1, { raft: "127.0.0.1:7005" }),
    ]
    const problems = [
      ["n1", "raft"],
      ["n1", "colour"],
      ["n2", "client"],
      ["n3", "raft"],
      ["n3", "client"],
      ["4", "id"],
      ["127.0.0.1:8001"],
      ["n1"],
    ]
    assertRefusesAll(
      json,
      problems,
      "five servers, eight problems, including a duplicate id and a duplicate client address",
    )
  })

  test(
    "3c.12",
    "an invalid server entry does not hide duplicate addresses or problems in other entries",
    { rules: [10] },
    () => {
      const problems = [["1"], ["n2", "raft"], ["3"]]
      assertRefusesAll([null, server(2, { raft: "x" }), 5], problems, "a list of null, n2 (invalid raft address) and 5")

      const json = [server(1), server(2, { client: "127.0.0.1:7001", raft: "x" })]
      const scenario = "n2's raft address is invalid, and its client address is n1's raft address"
      assertRefusesAll(json, [["n2", "raft"], ["127.0.0.1:7001"]], scenario)
    },
  )

  test("3c.13", "`constructor` and `__proto__` are valid ids", { rules: [13] }, () => {
    for (const id of ["constructor", "toString", "__proto__"]) {
      const cluster = project.parseCluster([server(1), server(2, { id })])
      assertEqual(Object.keys(cluster).toSorted(), ["n1", id].toSorted(), `the servers in a cluster of n1 and ${id}`)
    }
  })
})
