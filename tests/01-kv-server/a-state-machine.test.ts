// Tests of the key-value store's state machine, `apply`.
// Some of these tests are tables. Their notation is explained in `tests/support/tables/machine-rows.ts`.
import { test, forSeeds, group, assertTrue, assertMatches, assertEqual, show } from "#suite"
import type { Command, RespValue } from "../../projects/01-kv-server/contract.ts"
import { Random } from "../../workshop/lib/random.ts"
import { machineRow, machineRows } from "../support/tables/machine-rows.ts"
import { mixedSizes } from "../support/mixed-sizes.ts"
import { project, lastResultOf } from "./support/project.ts"
import { array, bulk, command, integer, nothing } from "../support/store/values.ts"
import { error, isBytes, assertReply, StoreModel } from "../support/store/store-model.ts"

/** Starts a state machine and returns an object that runs commands on it. */
const start = () => {
  let state = project.emptyState
  const execute = (line: string): RespValue => {
    const applied = project.apply(state, command(line))
    state = applied.state
    return applied.result
  }
  return { execute }
}

const row = machineRow(start)
const rows = machineRows(start)

const notInteger = "ERR value is not an integer or out of range"
const overflow = "ERR increment or decrement would overflow"
const max = "9223372036854775807"
const min = "-9223372036854775808"

/** A random one of the required commands, with the right number of arguments. */
function anyCommand(random: Random): Command {
  const key = () => random.pick(["a", "b", "ab", "10", "9"])
  const value = () => random.pick(["0", "1", "-1", "30", "", "x", "X y"])
  const choices = [
    ["GET", key()],
    ["SET", key(), value()],
    ["SET", key(), value()],
    ["DEL", key(), key(), key()],
    ["EXISTS", key(), key(), key()],
    ["INCR", key()],
    ["INCRBY", key(), value()],
    ["CAS", key(), value(), value()],
    ["KEYS", "*"],
    ["ECHO", value()],
    ["NONE", key()],
  ]

  const [name = "", ...args] = random.pick(choices)
  return { name: random.chance(0.2) ? name.toLowerCase() : name, args }
}

/** All strings of up to `length` of the given characters. */
function stringsOf(characters: readonly string[], length: number): readonly string[] {
  if (length === 0) return [""]

  const shorter = stringsOf(characters, length - 1)
  const nonEmpty = characters.flatMap((first) => shorter.map((rest) => first + rest))
  return ["", ...nonEmpty]
}

/** Applies commands to the empty state, and returns all results and the last state. */
function applyAll(commands: readonly Command[]) {
  let state = project.emptyState
  const results: RespValue[] = []
  for (const next of commands) {
    const applied = project.apply(state, next)
    state = applied.state
    results.push(applied.result)
  }
  return { results, state }
}

group("1a", "The state machine", () => {
  rows(`
    1a.1 [rule 1] PING and ECHO
      PING = PONG | PING hello = "hello" | ECHO hello = "hello"
    1a.2 [rule 1] SET and GET
      GET k = null | SET k v = OK | GET k = "v" | GET K = null | SET k w = OK | GET k = "w"
    1a.3 [rule 1] DEL returns the number of keys deleted, and EXISTS the number that exist
      SET a 1 | SET b 2 | DEL a b c = 2 | GET a = null
      SET a 1 | EXISTS a b = 1 | EXISTS a a = 2 | DEL a a = 1
    1a.4 [rule 2] INCR and INCRBY start from 0 if the key does not exist
      INCR n = 1 | INCR n = 2 | GET n = "2" | SET n 41 | INCR n = 42 | SET n 10 | INCRBY n -15 = -5
      INCRBY n 7 = 7 | GET n = "7" | INCRBY n 0 = 7 | INCRBY n 4294967296 = 4294967303
    1a.5 [rule 3] CAS changes the value only if it equals the expected one
      SET k a | CAS k x b = 0 | GET k = "a" | CAS k a b = 1 | GET k = "b"
      CAS k a b = 0 | GET k = null
  `)

  test(
    "1a.6",
    "an unknown command or the wrong argument count returns an error instead of throwing",
    { rules: [36] },
    () => {
      row("NOPE = ERR unknown command | constructor = ERR unknown command")

      const arities = { GET: 1, SET: 2, INCR: 1, INCRBY: 2, CAS: 3, KEYS: 1, ECHO: 1 }
      const withArguments = (name: string, count: number) => name + " x".repeat(count)
      const wrong = Object.entries(arities).flatMap(([name, n]) => [
        withArguments(name, n - 1),
        withArguments(name, n + 1),
      ])
      for (const line of [...wrong, "DEL", "EXISTS", "PING x x"]) row(`${line} = ERR wrong number of arguments`)
    },
  )

  rows(`
    1a.7 [rule 36] a command that returns an error does not change the state
      SET n x | INCR n = ERR | GET n = "x" | INCRBY m x = ERR | EXISTS m = 0
      SET k v | SET k = ERR | GET k = "v"
    1a.8 [rule 37] command names are case-insensitive; keys and values are not
      set k V | gEt k = "V" | ping = PONG
      SET k 007 | GET k = "007" | CAS k 7 x = 0 | SET k a | CAS k A x = 0 | DEL K = 0
  `)

  test("1a.9", "`apply` is pure: earlier states do not change", { rules: [4] }, () => {
    const first = project.apply(project.emptyState, command("SET k old")).state
    const second = project.apply(first, command("SET k new")).state
    project.apply(second, command("DEL k"))

    assertMatches(project.apply(first, command("GET k")).result, bulk("old"), "GET on the state before the second SET")
    assertMatches(project.apply(second, command("GET k")).result, bulk("new"), "GET on the state before the DEL")
    assertMatches(project.apply(project.emptyState, command("GET k")).result, nothing, "GET on the empty state")
  })

  test("1a.10", "the same commands always give the same state and results", { rules: [4] }, () => {
    forSeeds({ first: 1, count: 2 }, (seed) => {
      const random = new Random(seed)
      const commands = Array.from({ length: 60 }, () => anyCommand(random))
      assertEqual(applyAll(commands), applyAll(commands), "the same 60 commands applied twice")
    })
  })

  test("1a.11", "a state is plain JSON: it can be stored and loaded", { rules: [38] }, () => {
    const { state } = applyAll(["SET a 1", "INCR n", "SET b x", "DEL a"].map(command))
    // A bigint would make `JSON.stringify` throw. Replacing it makes the comparison fail instead.
    const stored = JSON.stringify(state, (_, part: unknown) => (typeof part === "bigint" ? "a bigint" : part))
    const loaded: unknown = JSON.parse(stored)
    assertEqual(loaded, state, "the state after a JSON round trip")

    for (const line of ["GET a", "GET b", "GET n", "KEYS *"]) {
      assertEqual(
        project.apply(loaded, command(line)).result,
        project.apply(state, command(line)).result,
        `SET a 1; INCR n; SET b x; DEL a; state stored as JSON and loaded; ${line}`,
      )
    }
  })

  test(
    "1a.12",
    "any byte string can be a key, even `__proto__`, `constructor` or the empty string",
    { rules: [5] },
    () => {
      for (const key of ["__proto__", "constructor", "toString", "", "\u0000\u00ff", "\r\n", " k "]) {
        const get = { name: "GET", args: [key] }
        assertMatches(project.apply(project.emptyState, get).result, nothing, `GET ${show(key)} on the empty state`)

        const { state } = project.apply(project.emptyState, { name: "SET", args: [key, "v"] })
        assertMatches(project.apply(state, get).result, bulk("v"), `SET ${show(key)} v; GET ${show(key)}`)
        assertMatches(project.apply(state, command("KEYS *")).result, array(bulk(key)), `SET ${show(key)} v; KEYS *`)

        const gone = project.apply(state, { name: "DEL", args: [key] })
        assertMatches(gone.result, integer(1), `SET ${show(key)} v; DEL ${show(key)}`)
        assertMatches(project.apply(gone.state, get).result, nothing, `SET, DEL, GET ${show(key)}`)
      }
    },
  )

  test("1a.13", "the empty string is a valid value", { rules: [1, 3] }, () => {
    const { state } = project.apply(project.emptyState, { name: "SET", args: ["k", ""] })
    assertMatches(project.apply(state, command("GET k")).result, bulk(""), 'SET k ""; GET k')
    assertMatches(project.apply(state, command("EXISTS k")).result, integer(1), 'SET k ""; EXISTS k')
    assertMatches(project.apply(state, command("DEL k")).result, integer(1), 'SET k ""; DEL k')
    assertMatches(
      project.apply(state, { name: "CAS", args: ["k", "", "x"] }).result,
      integer(1),
      'SET k ""; CAS k "" x',
    )
    assertMatches(project.apply(state, { name: "PING", args: [""] }).result, bulk(""), 'PING ""')
  })

  test("1a.14", "unusual keys survive a JSON round trip and the deletion of other keys", { rules: [5, 38] }, () => {
    const original = applyAll(["SET __proto__ v", "SET x 1", "DEL x"].map(command)).state
    const state: unknown = JSON.parse(JSON.stringify(original))

    assertMatches(
      project.apply(state, command("GET __proto__")).result,
      bulk("v"),
      "SET __proto__ v; SET x; DEL x; JSON round trip; GET __proto__",
    )
    assertMatches(project.apply(state, command("GET constructor")).result, nothing, "the same state; GET constructor")
  })

  rows(`
    1a.15 [rule 1] KEYS * lists all keys, sorted
      KEYS * = [] | SET b 1 | SET a 1 | INCR c | SET b 2 | KEYS * = [a b c] | DEL b | KEYS * = [a c]
      SET 9 x | SET 10 x | KEYS * = [10 9]
      SET *a x | SET ? x | KEYS * = [*a ?]
  `)

  test("1a.16", "INCR and INCRBY refuse a value that is not a whole number", { rules: [2] }, () => {
    for (const text of ["abc", "12abc", "abc12", "1.5", "1 2", "1-2", "-", "", " ", "NaN", "Infinity"]) {
      const { state } = project.apply(project.emptyState, { name: "SET", args: ["n", text] })
      for (const increment of [command("INCR n"), command("INCRBY n 2"), { name: "INCRBY", args: ["m", text] }]) {
        assertMatches(
          project.apply(state, increment).result,
          error(notInteger),
          `SET n ${show(text)}; ${increment.name} ${increment.args.map((arg) => show(arg)).join(" ")}`,
        )
      }
    }
  })

  test("1a.17", "random commands give the results that the rules say", { rules: [1, 2, 3, 36, 37] }, () => {
    forSeeds({ first: 1, count: 20 }, (seed) => {
      const random = new Random(seed)
      const model = new StoreModel()
      let state = project.emptyState
      let scenario = "starting from the empty state:"

      for (let i = 0; i < 25; i++) {
        const next = anyCommand(random)
        const quotedArgs = next.args.map((arg) => JSON.stringify(arg))
        scenario += `\n${next.name} ${quotedArgs.join(" ")}`

        const applied = project.apply(state, next)
        assertReply(applied.result, model.do(next), scenario)
        state = applied.state
      }
    })

    // In these commands, # stands for a long text, so that keys and values differ only in their last byte.
    const lines = ["SET #a #x", "GET #b", "CAS #a #y z", "GET #a", "CAS #a #x z", "DEL #b #a"]
    const { execute } = start()
    const model = new StoreModel()
    for (const size of mixedSizes(2_048)) {
      for (const line of lines) {
        const full = line.replaceAll("#", "-".repeat(size))
        assertReply(execute(full), model.do(command(full)), `${lines.join("; ")}, where # is ${size} bytes: ${line}`)
      }
    }
  })

  test("1a.18", "300 keys do not disturb each other", { rules: [1] }, () => {
    const { execute } = start()
    const model = new StoreModel()
    const keys = Array.from({ length: 300 }, (_, i) => `key${i * 7919}`)
    const sets = keys.map((key, i) => `SET ${key} ${i}`)
    const deletion = `DEL ${keys.slice(100, 200).join(" ")}`
    const gets = keys.map((key) => `GET ${key}`)

    for (const line of [...sets, deletion, ...gets, "KEYS *"]) {
      assertReply(
        execute(line),
        model.do(command(line)),
        `SET for 300 keys, DEL for 100 of them, GET for each; ${line.slice(0, 40)}`,
      )
    }
  })

  test(
    "1a.19",
    "an error that quotes a command's name is a byte string, so that it can be sent",
    { rules: [36] },
    () => {
      const name = "\u00b5\u00ff"
      const { result } = project.apply(project.emptyState, { name, args: [] })
      const scenario = `the unknown command ${show(name)} (\`toUpperCase\` turns both bytes into characters above U+00FF)`
      assertTrue(result.type === "error" && isBytes(result), {
        scenario,
        expected: "an error with no character above U+00FF",
        got: show(result),
      })
    },
  )

  test("1a.20", "INCR and INCRBY accept only plain decimal integers", { rules: [32] }, () => {
    for (const text of ["1.5", "1e3", "0x10", "abc", "01", "+1", "-0", "--1", "1_000", "NaN", "Infinity"]) {
      row(`SET n ${text} | INCR n = ${notInteger}`)
      row(`INCRBY n ${text} = ${notInteger}`)
    }

    for (const text of ["", " 1", "1 ", "1\n"]) {
      const { state } = project.apply(project.emptyState, { name: "SET", args: ["n", text] })
      const { result } = project.apply(state, command("INCR n"))
      assertMatches(result, error(notInteger), `INCR of a key that holds ${show(text)}`)
    }
  })

  test("1a.21", "integers are exactly 64 bits wide", { rules: [32] }, () => {
    row("SET n 9007199254740993 | INCR n = 9007199254740994")
    row(`SET n ${max} | INCRBY n -1 = 9223372036854775806 | INCR n = ${max} | INCR n = ${overflow} | GET n = "${max}"`)
    row(`SET n ${min} | INCR n = -9223372036854775807 | INCRBY n -1 = ${min} | INCRBY n -1 = ${overflow}`)
    row(`SET n -1 | INCRBY n 9223372036854775808 = ${notInteger}`)
    row(`SET n 9223372036854775808 | INCR n = ${notInteger}`)
    assertMatches(lastResultOf(`SET n ${max}`, "INCR n"), error(overflow), `SET n ${max}; INCR n`)
  })

  rows(`
    1a.22 [rule 33] KEYS lists the matching keys in sorted order
      KEYS * = [] | SET b 1 | SET a 1 | SET c 1 | KEYS * = [a b c]
      SET user:2 x | SET user:1 x | SET other x | KEYS user:* = [user:1 user:2]
      SET ab x | SET abc x | KEYS a? = [ab]
      SET 10 x | SET 9 x | SET é x | SET z x | SET B x | SET a x | KEYS * = [10 9 B a z é]
  `)

  test("1a.23", "in a pattern, every character except * and ? is literal", { rules: [33] }, () => {
    row("SET a.b x | SET acb x | KEYS a.b = [a.b]")
    row("SET [ab] x | SET a x | KEYS [ab] = [[ab]]")
    row("SET a+ x | SET aa x | KEYS a+ = [a+]")
    row("SET a x | SET a? x | KEYS a? = [a?]")
    for (const key of ["a(b", "^a", "a$", "{a}", "a)"]) row(`SET ${key} x | SET a x | KEYS ${key} = [${key}]`)
    assertMatches(lastResultOf("SET a|b x", "SET a x", "KEYS a|b"), array(bulk("a|b")), "SET a|b x; SET a x; KEYS a|b")
    row(`SET ${"a".repeat(60)} x | KEYS *a*a*a*a*a*a*a*a*a*ab = []`)
    row("SET mississippi x | KEYS *iss*ip* = [mississippi] | KEYS m*ss?p = []")
    row("SET a\\b x | KEYS a\\* = [a\\b]")
    row("SET abc x | KEYS b = [] | KEYS c = [] | KEYS a = [] | KEYS bc = [] | KEYS ab = []")

    const { state } = project.apply(project.emptyState, { name: "SET", args: ["two\nlines", "x"] })
    const { result } = project.apply(state, command("KEYS two*"))
    assertEqual(
      project.apply(state, command("KEYS two?lines")).result,
      result,
      "a key with a line break; KEYS two?lines",
    )
    assertMatches(result, array(bulk("two\nlines")), "a key with a line break; KEYS two*")
  })

  test("1a.24", "every short pattern matches the right keys", { rules: [33] }, () => {
    const keys = [...stringsOf(["a", "b"], 3), "*", "*a", "A"].toSorted()
    const { state } = applyAll(keys.map((key) => ({ name: "SET", args: [key, "x"] })))

    for (const pattern of stringsOf(["a", "*", "?"], 3)) {
      const source = pattern.replaceAll("?", ".").replaceAll("*", ".*")
      const wanted = new RegExp(`^${source}$`)
      const { result } = project.apply(state, { name: "KEYS", args: [pattern] })
      const expected = array(...keys.filter((key) => wanted.test(key)).map(bulk))
      assertMatches(result, expected, `the keys are ${show(keys)}; KEYS ${show(pattern)}`)
    }
  })
})
