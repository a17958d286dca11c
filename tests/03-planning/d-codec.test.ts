/** Tests of `encodeMessage` and `decodeMessage`, which convert between packets (Raft messages and pings) and bytes. */
import fc from "fast-check"
import { test, forAll, group, assertEqual, show, assertThrows } from "#suite"
import type { Entry, Json, Packet } from "../../projects/03-planning/contract.ts"
import { append, bytes, packets, project, refusal, success, vote, voteRequest, wireOf } from "./support/project.ts"

const natural = fc.oneof(fc.nat(5), fc.maxSafeNat(), fc.constant(Number.MAX_SAFE_INTEGER))

/**
 * Any UTF-16 code unit, even half a surrogate pair. (fast-check's built-in "binary" unit takes half a second to set
 * up.)
 */
const unit = fc.integer({ min: 0, max: 0xffff }).map((code) => String.fromCharCode(code))
const id = fc.oneof(fc.constantFrom("n1", "n2", "n3"), fc.string({ minLength: 1, unit }))

const entry: fc.Arbitrary<Entry> = fc.record({
  term: natural,
  command: fc.jsonValue({ maxDepth: 3, stringUnit: unit }).map((value) => JSON.parse(JSON.stringify(value)) as Json),
})

const envelope = { from: id, to: id, term: natural }
const anyPacket: fc.Arbitrary<Packet> = fc.oneof(
  fc.record({
    type: fc.constant("AppendEntries" as const),
    ...envelope,
    prevLogIndex: natural,
    prevLogTerm: natural,
    entries: fc.array(entry, { maxLength: 5 }),
    leaderCommit: natural,
  }),
  fc.record(
    {
      type: fc.constant("AppendEntriesResponse" as const),
      ...envelope,
      success: fc.boolean(),
      matchIndex: natural,
      conflict: fc.record({ term: fc.option(natural), index: natural }),
    },
    { requiredKeys: ["type", "from", "to", "term", "success", "matchIndex"] },
  ),
  fc.record({
    type: fc.constant("RequestVote" as const),
    ...envelope,
    lastLogIndex: natural,
    lastLogTerm: natural,
  }),
  fc.record({ type: fc.constant("RequestVoteResponse" as const), ...envelope, voteGranted: fc.boolean() }),
  fc.record({
    type: fc.constantFrom("Ping" as const, "Pong" as const),
    from: id,
    to: id,
    nonce: fc.maxSafeNat(),
  }),
)

/** A packet's JSON as another program would write it. */
const encodeByHand = (packet: object): Uint8Array => bytes(JSON.stringify({ v: 1, ...packet }))

function valueAt(packet: unknown, path: readonly string[]): unknown {
  let value = packet
  for (const key of path) value = Reflect.get(value as object, key)
  return value
}

/** A copy of a packet with `value` at `path`, or without that field if `value` is `undefined`. */
function withField(packet: unknown, path: readonly string[], value: unknown): object {
  const copy = structuredClone(packet) as object
  const parent = valueAt(copy, path.slice(0, -1)) as object
  const key = path.at(-1) ?? ""

  if (value === undefined) Reflect.deleteProperty(parent, key)
  else Reflect.set(parent, key, value)
  return copy
}

/** Checks that `encoded` cannot be decoded and that the error contains all of `words`. */
function assertRefusesBytes(encoded: Uint8Array, words: readonly string[], description: string): void {
  assertThrows(() => project.decodeMessage(encoded), { mentions: words }, `decode ${description}`)
}

/** Checks that an invalid value at `path` is rejected with an error that mentions the path. */
function assertRefusesAt(packet: Packet, path: string, value: unknown): void {
  const description = `${packet.type} with ${path} ${value === undefined ? "missing" : show(value)}`
  const invalid = withField(packet, path.split("."), value)
  assertRefusesBytes(encodeByHand(invalid), [path], description)
}

/** Returns the path of every field in a packet, such as `entries.0.term`. Keys inside a command are skipped. */
function pathsOf(value: object, prefix = ""): readonly string[] {
  return Object.entries(value).flatMap(([key, part]: [string, unknown]) => {
    const path = prefix === "" ? key : `${prefix}.${key}`
    const inside = typeof part === "object" && part !== null && key !== "command"
    return inside ? [path, ...pathsOf(part, path)] : [path]
  })
}

/** Whether `value` has the wrong type for a field. A negative number counts as a type of its own. */
function hasWrongType(packet: Packet, path: string, value: unknown): boolean {
  if (value === null) return path !== "conflict.term"
  if (value === -1) return path !== "nonce"

  const valid = valueAt(packet, path.split("."))
  return typeof valid !== typeof value || Array.isArray(valid) !== Array.isArray(value)
}

const isTermOrIndex = (path: string): boolean => /(term|index|commit)$/i.test(path)

group("3d", "Packets as bytes", () => {
  test("3d.1", "an encoded packet decodes to the same packet", { rules: [14] }, () => {
    for (const packet of packets) {
      assertEqual(project.decodeMessage(project.encodeMessage(packet)), packet, `${packet.type}, encoded and decoded`)
    }
    const spaced = bytes(JSON.stringify({ ...voteRequest, v: 1 }, null, 2))
    assertEqual(project.decodeMessage(spaced), voteRequest, "a RequestVote with whitespace, and with “v” at the end")
  })

  test("3d.2", "a missing optional field stays missing; an empty list stays empty", { rules: [14] }, () => {
    for (const packet of [success, { ...append, entries: [] }, { ...refusal, conflict: { term: null, index: 1 } }]) {
      const back = project.decodeMessage(project.encodeMessage(packet))
      assertEqual(back, packet, `${packet.type}, encoded and decoded`)
      assertEqual(
        Object.keys(back).toSorted(),
        Object.keys(packet).toSorted(),
        `the fields of ${packet.type}, encoded and decoded`,
      )
    }
  })

  test("3d.3", "every packet is unchanged after encoding and decoding", { rules: [14] }, () => {
    const roundTrip = (packet: Packet) => {
      assertEqual(project.decodeMessage(project.encodeMessage(packet)), packet, "encoded and decoded")
    }
    forAll(anyPacket, roundTrip, { runs: 300 })
  })

  test("3d.4", 'the format is JSON in UTF-8, with the packet\'s fields and "v": 1', { rules: [46], points: 0 }, () => {
    for (const packet of packets) assertEqual(wireOf(packet), { v: 1, ...packet }, `${packet.type}, encoded`)
    forAll(anyPacket, (packet) => assertEqual(wireOf(packet), { v: 1, ...packet }, "encoded"), { runs: 100 })
  })

  test(
    "3d.5",
    "a packet with a different version is rejected; the error mentions both versions",
    { rules: [15] },
    () => {
      for (const v of [0, 2, 17]) {
        assertRefusesBytes(encodeByHand({ ...vote, v }), ["version", String(v), "1"], `a packet whose v is ${v}`)
      }

      const future = "a version 2 packet whose type does not exist in version 1"
      assertRefusesBytes(encodeByHand({ v: 2, type: "Unknown" }), ["version"], future)

      for (const v of ["1", null, true, [1], 1.5]) {
        assertRefusesBytes(encodeByHand({ ...vote, v }), ["version"], `a packet whose v is ${show(v)}`)
      }
      assertRefusesBytes(bytes(JSON.stringify(vote)), ["version"], "a packet without a “v” field")
    },
  )

  test("3d.6", "a missing field is rejected, and the error mentions it", { rules: [16] }, () => {
    for (const packet of packets) {
      for (const path of pathsOf(packet)) {
        // A list with one entry fewer is still valid, and `conflict` is optional.
        if (/^entries\.\d+$/.test(path) || path === "conflict") continue
        assertRefusesAt(packet, path, undefined)
      }
    }
  })

  test("3d.7", "a field of the wrong type is rejected, and the error mentions it", { rules: [16] }, () => {
    for (const packet of packets) {
      for (const path of pathsOf(packet)) {
        if (path.endsWith(".command")) continue

        for (const value of [null, "x", -1, true, {}, []]) {
          if (hasWrongType(packet, path, value)) assertRefusesAt(packet, path, value)
        }
      }
    }
  })

  test("3d.8", "terms and indexes are natural numbers up to 2^53 - 1", { rules: [16] }, () => {
    let seen = 0
    for (const packet of packets) {
      for (const path of pathsOf(packet).filter(isTermOrIndex)) {
        seen++
        for (const wrong of [-1, 1.5, 2 ** 53, 1e300, "3"]) assertRefusesAt(packet, path, wrong)
      }
    }
    assertEqual(seen, 15, "the number of numeric fields tried (this tests the suite itself)")

    const huge = JSON.stringify({ v: 1, ...voteRequest }).replace('"term":4', '"term":1e999')
    assertRefusesBytes(bytes(huge), ["term"], "a RequestVote with term 1e999")
  })

  test("3d.9", "an empty server id is rejected", { rules: [16] }, () => {
    for (const packet of packets) {
      assertRefusesAt(packet, "from", "")
      assertRefusesAt(packet, "to", "")
    }
  })

  test("3d.10", "the error identifies a nested field by its path", { rules: [16] }, () => {
    assertRefusesAt(append, "entries.2.term", -3)
    assertRefusesAt(append, "entries.1.command", undefined)
    assertRefusesAt(append, "entries.0.term", "2")
    assertRefusesAt(refusal, "conflict.index", null)
    assertRefusesAt(refusal, "conflict", null)

    const entries = Array.from({ length: 40 }, (_, command) => ({ term: 1, command }))
    assertRefusesAt({ ...append, entries }, "entries.37.term", 0.5)
  })

  test("3d.11", "a packet of an unknown type is rejected", { rules: [16] }, () => {
    for (const type of ["Hello", "appendEntries", "", "toString", "__proto__", "constructor"]) {
      assertRefusesBytes(encodeByHand({ ...voteRequest, type }), ["type"], `a packet of type ${show(type)}`)
    }
  })

  test("3d.12", "fields that are not in the contract are dropped", { rules: [17] }, () => {
    for (const packet of packets) {
      const back = project.decodeMessage(encodeByHand({ ...packet, colour: "red" }))
      assertEqual(
        Object.keys(back).toSorted(),
        Object.keys(packet).toSorted(),
        `the fields of ${packet.type}, sent with a “colour” field`,
      )
    }

    const entries = [{ term: 1, command: { colour: "red" }, colour: "red" }]
    const back = project.decodeMessage(encodeByHand({ ...append, entries }))
    const first = back.type === "AppendEntries" ? back.entries[0] : undefined
    assertEqual(
      Object.keys(first ?? {}).toSorted(),
      ["command", "term"],
      "the fields of an entry sent with a “colour” field",
    )
    assertEqual(
      first?.command,
      { colour: "red" },
      "an entry whose command has a “colour” field: the command is unchanged",
    )

    const conflict = { term: 1, index: 4, colour: "red" }
    const reply = project.decodeMessage(encodeByHand({ ...refusal, conflict }))
    const received = reply.type === "AppendEntriesResponse" ? reply.conflict : undefined
    assertEqual(
      Object.keys(received ?? {}).toSorted(),
      ["index", "term"],
      "a conflict's fields, sent with a “colour” field",
    )
  })

  test("3d.13", "fields inside `__proto__` are not fields of the packet", { rules: [17] }, () => {
    for (const packet of packets) {
      const nested = bytes(`{"v":1,"__proto__":${JSON.stringify(packet)}}`)
      assertRefusesBytes(nested, [], `a packet whose fields are all inside "__proto__"`)
    }

    const command = '{"__proto__":{"admin":true},"x":1}'
    const entries = [{ term: 1, command: "COMMAND" }]
    const text = JSON.stringify({ v: 1, ...append, entries }).replace('"COMMAND"', command)

    const back = project.decodeMessage(bytes(text))
    const kept = back.type === "AppendEntries" ? JSON.stringify(back.entries[0]?.command) : ""
    assertEqual(kept, command, "a command with a __proto__ key, converted back to JSON")
    assertEqual(
      "admin" in {},
      false,
      "a command with a __proto__ key: whether its `admin` field leaked into Object.prototype",
    )
  })

  test("3d.14", "bytes that are not UTF-8, not JSON or not an object cause an Error", { rules: [18] }, () => {
    const garbage = [
      "",
      " ",
      "{",
      "[1,2",
      "hello",
      "{'v':1}",
      "\u0000",
      "null",
      "1",
      '"v"',
      "true",
      "[]",
      '[{"v":1}]',
      `{"v":1}}`,
    ]
    for (const text of garbage) assertRefusesBytes(bytes(text), [], show(text))

    const whole = Buffer.from(JSON.stringify({ v: 1, ...voteRequest, from: "nX" }), "utf8")
    const at = whole.indexOf("X")
    for (const byte of [0xff, 0x80, 0xc3]) {
      const description = `a RequestVote with the byte ${byte.toString(16)} (invalid UTF-8) in a server id`
      assertRefusesBytes(whole.fill(byte, at, at + 1), [], description)
    }
  })

  test("3d.15", "JSON nested 100,000 levels deep causes an Error; 40 levels are accepted", { rules: [18] }, () => {
    const deep = `${"[".repeat(100_000)}${"]".repeat(100_000)}`
    const objects = `${'{"a":'.repeat(100_000)}1${"}".repeat(100_000)}`
    const entries = [`[{"term":1,"command":${deep}}]`, deep].map((list) =>
      JSON.stringify({ v: 1, ...append, entries: [] }).replace('"entries":[]', `"entries":${list}`),
    )
    for (const text of [deep, objects, `{"v":${deep}}`, ...entries]) {
      assertRefusesBytes(bytes(text), [], `${show(text.slice(0, 60))}…, nested 100,000 levels deep`)
    }

    let command: Json = 1
    for (let i = 0; i < 40; i++) command = [command]
    const packet = { ...append, entries: [{ term: 1, command }] }
    assertEqual(project.decodeMessage(project.encodeMessage(packet)), packet, "a command nested 40 levels deep")
  })
})
