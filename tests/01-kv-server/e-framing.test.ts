/**
 * Tests of the encoder and the streaming decoder for RESP, the protocol of Redis. `wire` is a message as it is sent.
 */
import fc from "fast-check"
import { test, forAll, group, assertTrue, assertMatches, assertThrows, assertEqual, show } from "#suite"
import type { RespValue } from "../../projects/01-kv-server/contract.ts"
import { mixedTexts } from "../support/mixed-sizes.ts"
import { bytes, decode, latin1, project, formatChunk } from "./support/project.ts"
import { array, bulk, integer, nothing, simple } from "../support/store/values.ts"

const encodings: readonly (readonly [value: RespValue, wire: string])[] = [
  [simple("OK"), "+OK\r\n"],
  [{ type: "error", value: "ERR no" }, "-ERR no\r\n"],
  [integer(42), ":42\r\n"],
  [integer(-9223372036854775808n), ":-9223372036854775808\r\n"],
  [bulk("hello"), "$5\r\nhello\r\n"],
  [bulk(""), "$0\r\n\r\n"],
  [nothing, "$-1\r\n"],
  [array(bulk("GET"), bulk("x")), "*2\r\n$3\r\nGET\r\n$1\r\nx\r\n"],
  [array(), "*0\r\n"],
  [array(integer(1), array(simple("a"), nothing), array()), "*3\r\n:1\r\n*2\r\n+a\r\n$-1\r\n*0\r\n"],
]

/** Bulk strings of all sizes, short and long ones in turn. */
const mixedBulks = mixedTexts(131_072).map(bulk)
const mixedDescription = "bulk strings of 1 to 131,072 bytes, short and long ones in turn"

/** Any value a stream can carry. Arrays are nested no deeper than the default limits allow. */
const { value: anyValue } = fc.letrec<{ value: RespValue; leaf: RespValue }>((tie) => {
  const byte = fc.integer({ min: 0, max: 255 }).map((code) => String.fromCharCode(code))
  const line = fc.string({ unit: byte.filter((char) => !/[\r\n]/.test(char)) })
  return {
    leaf: fc.oneof(
      line.map(simple),
      line.map((text): RespValue => ({ type: "error", value: text })),
      fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }).map(integer),
      fc.string({ unit: fc.oneof(byte, fc.constantFrom("\r", "\n", "$", "*")) }).map(bulk),
      fc.constant(nothing),
    ),
    value: fc.oneof(
      { maxDepth: 4, withCrossShrink: true },
      tie("leaf"),
      fc.array(tie("value"), { maxLength: 4 }).map((items) => array(...items)),
    ),
  }
})

/** The suite's own encoder, written from the protocol specification. */
function wireOf(value: RespValue): string {
  switch (value.type) {
    case "simple":
      return `+${value.value}\r\n`
    case "error":
      return `-${value.value}\r\n`
    case "integer":
      return `:${value.value}\r\n`
    case "bulk":
      return `$${value.value.length}\r\n${value.value}\r\n`
    case "null":
      return "$-1\r\n"
    case "array":
      return `*${value.items.length}\r\n${value.items.map(wireOf).join("")}`
  }
}

/** Splits `data` at the given fractions of its length. */
function splitAt(data: Uint8Array, fractions: readonly number[]): readonly Uint8Array[] {
  const offsets = fractions.map((fraction) => Math.floor(fraction * (data.length + 1)))
  const bounds = [0, ...offsets, data.length].toSorted((a, b) => a - b)
  return bounds.slice(1).map((end, i) => data.slice(bounds[i], end))
}

const maxBytesOneByOne = 100

/**
 * The ways in which a test feeds a stream to the decoder: as one chunk and, unless it is long, one byte at a time.
 * `how` describes the way, for a failure message.
 */
function chunkings(wire: string): readonly { chunks: readonly Uint8Array[]; how: string }[] {
  const whole = { chunks: [bytes(wire)], how: "" }
  if (wire.length > maxBytesOneByOne) return [whole]

  return [whole, { chunks: wire.split("").map(bytes), how: "; one byte at a time" }]
}

/** Checks that the decoder returns a protocol error and no messages. */
function assertProtocolError(wire: string, description: string, limits?: Parameters<typeof decode>[1]): void {
  for (const { chunks, how } of chunkings(wire)) {
    const { values, error } = decode(chunks, limits)
    const isRefused = values.length === 0 && error?.startsWith("Protocol error") === true
    // Call `assertTrue` only on a failure, because formatting its message takes longer than decoding.
    if (isRefused) continue
    assertTrue(false, {
      scenario: description + how,
      expected: "no values, and an error starting with “Protocol error”",
      got: show({ values, error }),
    })
  }
}

group("1e", "Framing", () => {
  test("1e.1", "`encode` writes a simple string", { rules: [16] }, () => {
    assertEqual(latin1(project.encode(simple("OK"))), "+OK\r\n", 'encode { type: "simple", value: "OK" }')
  })

  test("1e.2", "`encode` writes every kind of message", { rules: [16] }, () => {
    for (const [value, wire] of encodings) assertEqual(latin1(project.encode(value)), wire, `encode ${show(value)}`)

    for (const value of [...mixedBulks, array(...mixedBulks)]) {
      assertEqual(
        latin1(project.encode(value)),
        wireOf(value),
        `encode ${mixedDescription}; each alone, then as one array`,
      )
    }
  })

  test("1e.3", "a bulk string's length is measured in bytes, and any byte value is allowed", { rules: [17] }, () => {
    const text = Buffer.from("naïve €", "utf8").toString("latin1")
    const wire = Buffer.concat([Buffer.from("$10\r\n"), Buffer.from("naïve €", "utf8"), Buffer.from("\r\n")])
    assertEqual(
      latin1(project.encode(bulk(text))),
      latin1(wire),
      "encode a bulk string with the UTF-8 bytes of “naïve €”",
    )

    const all = String.fromCharCode(...Array.from({ length: 256 }, (_, i) => i))
    assertEqual(latin1(project.encode(bulk(all))), `$256\r\n${all}\r\n`, "encode a bulk string of all 256 byte values")
  })

  test("1e.4", "`encode` rejects a character that does not fit in one byte", { rules: [18] }, () => {
    assertThrows(
      () => project.encode(bulk("10 €")),
      { name: "RangeError", mentions: ["€"] },
      "encode a bulk string that contains “€”",
    )
    assertThrows(
      () => project.encode(bulk("a 😀")),
      { name: "RangeError", mentions: ["😀"] },
      "encode a bulk string that contains “😀”",
    )
    assertThrows(
      () => project.encode(simple("€")),
      { name: "RangeError", mentions: ["€"] },
      "encode the simple string “€”",
    )
    assertThrows(
      () => project.encode({ type: "error", value: "€" }),
      { name: "RangeError", mentions: ["€"] },
      "encode the error “€”",
    )
    assertThrows(
      () => project.encode(array(bulk("a"), bulk("\u0100"))),
      { name: "RangeError" },
      "an array containing U+0100",
    )
  })

  test("1e.5", "a line break in an error or a simple string cannot inject another message", { rules: [19] }, () => {
    const error = latin1(project.encode({ type: "error", value: "ERR unknown command 'x\r\n+OK'" }))
    assertEqual(error, "-ERR unknown command 'x  +OK'\r\n", "encode an error whose text contains \\r\\n")
    assertEqual(
      latin1(project.encode(simple("a\nb\rc"))),
      "+a b c\r\n",
      "encode a simple string containing \\n and \\r",
    )
  })

  test("1e.6", "the decoder reads every kind of message", { rules: [20] }, () => {
    for (const [value, wire] of encodings) {
      assertMatches(decode([bytes(wire)]), { values: [value], error: null }, show(wire))
    }
    assertMatches(decode([bytes("*-1\r\n")]).values, [nothing], "“*-1\\r\\n”, the null array")

    const integers = bytes(":+5\r\n:-0\r\n:00000000000000000000007\r\n")
    assertMatches(decode([integers]).values, [integer(5), integer(0), integer(7)], ":+5 :-0 :007")
    assertMatches(
      decode([bytes("*2\r\n*-1\r\n:-007\r\n")]).values,
      [array(nothing, integer(-7))],
      "an array of *-1 and :-007",
    )
  })

  test("1e.7", "half a message produces no value until the other half arrives", { rules: [21] }, () => {
    const first = bytes("*2\r\n$4\r\nEC")
    const second = bytes("HO\r\n$2\r\nhi\r\n")
    assertMatches(decode([first]), { values: [], error: null }, `only the chunk ${formatChunk(first)}`)
    assertMatches(
      decode([first, second]).values,
      [array(bulk("ECHO"), bulk("hi"))],
      `${formatChunk(first)}, then ${formatChunk(second)}`,
    )
  })

  test("1e.8", "a chunk may contain several messages and end in the middle of another", { rules: [21] }, () => {
    const wire = bytes("+a\r\n+b\r\n$1\r\nc\r\n:4\r\n+e")
    const values = [simple("a"), simple("b"), bulk("c"), integer(4)]
    assertMatches(decode([wire]).values, values, formatChunk(wire))
    assertMatches(decode([wire, bytes("\r\n")]).values, [...values, simple("e")], `${formatChunk(wire)}, then "\\r\\n"`)

    const many = Array.from({ length: 1_100 }, (_, i) => integer(i))
    const long = [...mixedBulks, ...many]
    const scenario = `one chunk with ${mixedDescription}, then 1,100 integers`
    assertMatches(decode([bytes(long.map(wireOf).join(""))]).values, long, scenario)
  })

  test("1e.9", "a stream that arrives byte by byte produces the same messages", { rules: [21] }, () => {
    for (const [value, wire] of encodings) {
      const chunks = wire.split("").map(bytes)
      assertMatches(decode(chunks), { values: [value], error: null }, `${show(wire)}, one byte at a time`)
    }
  })

  test("1e.10", "a stream produces the same messages no matter where it is split", { rules: [21, 22] }, () => {
    const example = fc.record({
      values: fc.array(anyValue, { minLength: 1, maxLength: 5 }),
      at: fc.array(fc.double({ min: 0, max: 0.999, noNaN: true }), { maxLength: 6 }),
    })

    const roundTrip = ({ values, at }: { values: readonly RespValue[]; at: readonly number[] }) => {
      const stream = bytes(values.map(wireOf).join(""))
      const chunks = splitAt(stream, at)
      // `formatChunk` is too slow for so many chunks.
      const scenario = chunks.map((chunk) => JSON.stringify(latin1(chunk))).join(", then ")
      assertMatches(decode(chunks), { values, error: null }, scenario)
    }
    forAll(example, roundTrip, { scenario: () => "messages in chunks", runs: 100 })

    // A message must be returned with its last byte, since the sender may wait for a reply before it sends more.
    const decoder = new project.RespDecoder()
    for (const value of mixedBulks) {
      const chunks = splitAt(bytes(wireOf(value)), [0.3, 0.6])
      const values = chunks.flatMap((chunk) => decoder.push(chunk).values)
      assertMatches(values, [value], `${mixedDescription}, each in three chunks: the values after the third`)
    }
  })

  test("1e.11", "a bulk string may contain line breaks and whole messages", { rules: [22] }, () => {
    const inner = "a\r\nb\r\n$3\r\nfoo\r\n"
    const wire = `$${inner.length}\r\n${inner}\r\n+next\r\n`
    assertMatches(decode([bytes(wire)]).values, [bulk(inner), simple("next")], show(wire))

    const halves = [bytes("$2\r\n\r"), bytes("\n\r\n")]
    assertMatches(
      decode(halves).values,
      [bulk("\r\n")],
      "a bulk string containing only a line break, split between \\r and \\n",
    )
  })

  test(
    "1e.12",
    "a bulk string is made of bytes: a chunk may end in the middle of a UTF-8 character",
    { rules: [17] },
    () => {
      const euro = [...Buffer.from("$3\r\n€\r\n", "utf8")].map((byte) => Uint8Array.of(byte))
      assertMatches(decode(euro).values, [bulk("\u00e2\u0082\u00ac")], "“$3\\r\\n€\\r\\n” in UTF-8, byte by byte")
      assertMatches(
        decode([bytes("$2\r\n\u00ff\u00fe\r\n")]).values,
        [bulk("\u00ff\u00fe")],
        "bytes ff fe, which are not UTF-8",
      )
    },
  )

  test("1e.13", "an inline command is split into words at spaces and tabs", { rules: [23] }, () => {
    const set = array(bulk("SET"), bulk("k"), bulk("v"))
    assertMatches(decode([bytes("SET k v\r\n")]).values, [set], "“SET k v\\r\\n”")

    const grave = array(bulk("SET"), bulk("k"), bulk("\u00c3\u00a0"))
    assertMatches(
      decode([bytes("SET k \u00c3\u00a0\r\n")]).values,
      [grave],
      "“SET k à” in UTF-8, whose second byte is A0",
    )

    const quoted = array(bulk("ECHO"), bulk('"a'), bulk('b"'))
    assertMatches(decode([bytes('ECHO "a b"\r\n')]).values, [quoted], 'ECHO "a b": quotes have no special meaning')
    assertMatches(
      decode([bytes("  SET  k\tv \r\nPING\r\n")]).values,
      [set, array(bulk("PING"))],
      "several spaces and a tab",
    )

    const pieces = [bytes("PI"), bytes("NG\r"), bytes("\n")]
    assertMatches(decode(pieces).values, [array(bulk("PING"))], "“PING\\r\\n” in three chunks")
  })

  test("1e.14", "an inline command may end with LF alone; an empty line produces no message", { rules: [23] }, () => {
    assertMatches(
      decode([bytes("PING\nPING\n")]).values,
      [array(bulk("PING")), array(bulk("PING"))],
      "“PING\\nPING\\n”",
    )
    assertMatches(decode([bytes("\r\n\n  \r\nPING\r\n")]).values, [array(bulk("PING"))], "empty lines, then “PING”")

    const signs = array(bulk("INCRBY"), bulk("*"), bulk("-1"))
    assertMatches(decode([bytes(" \t\nINCRBY * -1\n")]).values, [signs], "a space and a tab, then “INCRBY * -1\\n”")
    assertMatches(decode([bytes("\u00a0\n")]).values, [array(bulk("\u00a0"))], "a line with only the byte A0, a word")
  })

  const malformed = [
    ["$x\r\n", "a length that is not a number"],
    ["$-2\r\n", "a negative length"],
    ["$+3\r\nabc\r\n", "a length with a plus sign"],
    ["$1.5\r\n", "a fractional length"],
    ["*abc\r\n", "an array length that is not a number"],
    ["*-5\r\n", "a negative array length"],
    ["$3\r\nabcde\r\n", "a bulk string longer than its declared length"],
    ["$3\r\nabc\n\r", "a bulk string that ends with \\n\\r"],
    [":12a\r\n", "an integer containing a letter"],
    [":\r\n", "an empty integer"],
    [":0x10\r\n", "a hexadecimal integer"],
    [": 5\r\n", "an integer with a leading space"],
    [":-9223372036854775809\r\n", "an integer below the 64-bit range"],
    ["$\r\n", "an empty length"],
    ["$0x3\r\nabc\r\n", "a hexadecimal length"],
    ["$1e1\r\n", "a length with an exponent"],
    ["$3\nabc\r\n", "a length that ends without \\r"],
    ["$3\r\nabc\rX", "a bulk string followed by \\r and no \\n"],
    [":9223372036854775808\r\n", "an integer that needs more than 64 bits"],
    ["+OK\n", "a line that ends without \\r"],
    ["-ERR\n", "an error that ends without \\r"],
    [":12\n", "an integer that ends without \\r"],
    ["*1\n:1\r\n", "an array length that ends without \\r"],
    ["$3\r\nabcX\n", "a bulk string followed by \\n and no \\r"],
    ["$3x\r\nabc\r\n", "a length followed by a letter"],
    ["*1x\r\n:1\r\n", "an array length followed by a letter"],
    [":1.5\r\n", "a fractional integer"],
    ["$3\r\r\nabc\r\n", "a length followed by an extra \\r"],
    ["*2\r\n$1\r\na\r\nhello\r\n", "an inline command inside an array"],
    ["\u0016\u0003\u0001\u0002\u0000\r\n", "unprintable bytes: the start of a TLS connection"],
  ] as const

  test("1e.15", "`push` reports garbage as a protocol error instead of throwing", { rules: [24] }, () => {
    for (const [wire, what] of malformed) assertProtocolError(wire, `${show(wire)}: ${what}`)

    const controlBytes = Array.from({ length: 32 }, (_, code) => String.fromCharCode(code))
    const forbidden = controlBytes.filter((byte) => byte !== "\t" && byte !== "\n")
    for (const byte of forbidden) {
      for (const wire of [`${byte}\r\n`, `${byte}PING\r\n`, `PI${byte}NG\r\n`, `PING${byte}\r\n`]) {
        assertProtocolError(wire, `${JSON.stringify(wire)}: a control byte in an inline command`)
      }
    }
  })

  test("1e.16", "messages before the garbage are still returned", { rules: [24] }, () => {
    const { values, error } = decode([bytes("+a\r\n:1\r\n$oops\r\n+b\r\n")])
    assertMatches(values, [simple("a"), integer(1)], "“+a\\r\\n:1\\r\\n$oops\\r\\n+b\\r\\n”: the values")
    assertTrue(error !== null, { scenario: "“+a\\r\\n:1\\r\\n$oops\\r\\n+b\\r\\n”", expected: "an error", got: "null" })
  })

  test("1e.17", "after an error, `push` returns the same error again and no more values", { rules: [24] }, () => {
    const decoder = new project.RespDecoder()
    const { error } = decoder.push(bytes("$oops\r\n"))
    assertMatches(decoder.push(bytes("+OK\r\n")), { values: [], error }, "“$oops\\r\\n”, then “+OK\\r\\n”")
  })

  test("1e.18", "a message that exceeds a limit is rejected before the rest arrives", { rules: [25] }, () => {
    const limits = { maxLineBytes: 20, maxBulkBytes: 10, maxItems: 3, maxDepth: 2 }
    const tooBig = [
      ["$11\r\n", "a bulk string header that declares 11 bytes"],
      ["*4\r\n", "an array header that declares 4 items"],
      ["*1\r\n*1\r\n*1\r\n", "three nested arrays"],
      ["*1\r\n*1\r\n*0\r\n", "an empty array inside two others"],
      ["+12345678901234567890\r\n", "a 21-byte line"],
      ["12345678901234 word 22\r\n", "a 22-byte inline command"],
      ["1234567890123 word 21\n", "a 21-byte inline command that ends with \\n alone"],
      ["*1\r\n$11\r\n", "a header that declares 11 bytes, inside an array"],
      ["+123456789012345678901", "22 bytes of an unterminated line"],
      ["+123456789012345678901\r\n", "a 22-byte line"],
    ] as const
    for (const [wire, what] of tooBig) assertProtocolError(wire, `limits ${show(limits)}; ${what}`, limits)
    assertProtocolError("$999999999999\r\n", "only maxDepth set; “$999999999999”", { maxDepth: 2 })

    const beyond = ["$16777217\r\n", "*65537\r\n", "*1\r\n".repeat(9), `+${"x".repeat(65_536)}\r\n`]
    for (const wire of [...beyond, "*1000000000\r\n", "$999999999999\r\n"]) {
      assertProtocolError(wire, `default limits; ${show(wire.slice(0, 40))}`)
    }
  })

  test("1e.19", "a message exactly at the limits is accepted", { rules: [25] }, () => {
    const limits = { maxLineBytes: 20, maxBulkBytes: 10, maxItems: 3, maxDepth: 2 }
    const wire = "$10\r\n0123456789\r\n*3\r\n:1\r\n:2\r\n*1\r\n:3\r\n+1234567890123456789\r\n"
    for (const { chunks, how } of chunkings(wire)) {
      const { values, error } = decode([...chunks, ...chunks], limits)
      const scenario = `limits ${show(limits)}; ${show(wire)}, twice${how}`
      assertEqual(error, null, scenario)
      assertEqual(values.length, 6, `${scenario}: the number of messages`)
    }

    for (const atLimit of ["$16777216\r\n", "*65536\r\n", "*1\r\n".repeat(8), `+${"x".repeat(65_535)}\r\n`]) {
      assertEqual(decode([bytes(atLimit)]).error, null, `default limits; ${show(atLimit.slice(0, 40))}`)
    }
  })

  test("1e.20", "the caller may reuse a chunk after `push`", { rules: [26] }, () => {
    const wire = "*2\r\n$3\r\nabc\r\n+de\r\n"
    for (let at = 1; at < wire.length; at++) {
      const decoder = new project.RespDecoder()
      const middle = Math.floor(at / 2)
      for (const text of [wire.slice(0, middle), wire.slice(middle, at)]) {
        const chunk = bytes(text)
        decoder.push(chunk)
        chunk.fill(0)
      }

      const scenario = `${show(wire.slice(0, at))} in two chunks, each overwritten after its push; then ${show(wire.slice(at))}`
      assertMatches(decoder.push(bytes(wire.slice(at))).values, [array(bulk("abc"), simple("de"))], scenario)
    }

    const decoder = new project.RespDecoder()
    for (const value of mixedBulks) {
      const values = splitAt(bytes(wireOf(value)), [0.3, 0.6]).flatMap((chunk) => {
        const decoded = decoder.push(chunk)
        chunk.fill(0)
        return decoded.values
      })
      assertMatches(values, [value], `${mixedDescription}, each in three chunks that are overwritten after their push`)
    }
  })
})
