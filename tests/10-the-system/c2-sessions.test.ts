import { check, group, holds, matches, same, show } from "#suite"
import type { Json } from "../../projects/03-planning/contract.ts"
import type { Request, RespValue } from "../../projects/10-the-system/contract.ts"
import { rows } from "./machine-rows.ts"
import { bulk, command, integer, isError, Machine, ok, once, open, plain, project } from "./project.ts"

/** A machine with one session, `1`. */
function inSession(): Machine {
  const machine = new Machine()
  machine.answers(open, bulk("1"), "the first session is opened")
  return machine
}

/** Fails unless the reply is an error starting with `word`, and the store has not changed. */
function refuses(machine: Machine, request: Json | Request, word: string, scenario: string): void {
  const { store } = machine.state
  const reply = machine.do(request)
  holds(isError(reply, word), scenario, `an error reply starting with ${word}`, show(reply))
  same(machine.state.store, store, `${scenario}\nthe store afterwards`)
}

group("10a", "The machine, with sessions", () => {
  check("10a.2", [2], "sessions are named 1, 2, 3, …", () => {
    const machine = new Machine()
    for (const name of ["1", "2", "3"]) {
      machine.answers(open, bulk(name), `session ${name} is opened`)
      machine.do(plain("SET k v"))
    }
    same(machine.state.opened, 3, "the value of `opened` after three sessions are opened")
    same(Object.keys(machine.state.sessions).toSorted(), ["1", "2", "3"], "three sessions were opened: their names")
  })

  check("10a.3", [3], "in a session, a command with a new number is executed", () => {
    const machine = inSession()
    machine.answers(once("1", 1, "SET k v"), ok, "session 1, number 1: SET k v")
    machine.answers(once("1", 2, "GET k"), bulk("v"), "then number 2: GET k")
    machine.answers(once("1", 7, "INCR n"), integer(1), "then number 7: INCR n; numbers may be skipped")
    machine.answers(once("1", 8, "INCR n"), integer(2), "then number 8: INCR n")
    matches(machine.state.sessions["1"], { sequence: 8, reply: integer(2) }, "what the state stores for session 1")
  })

  rows(`
    10a.4 [4] a repeated number gets the same reply, and its command is not executed again
      open | 1.1 INCR n = 1 | INCR n = 2 | 1.1 INCR n = 1 | 1.1 INCR n = 1 | GET n = "2"

    10a.5 [4] an error is stored like any other reply
      open | SET k abc | 1.1 INCR k = ERR value is not an integer | SET k 1 | 1.1 INCR k = ERR value is not an integer | GET k = "1"

    10a.6 [4] a null is stored like any other reply
      open | 1.1 GET k = null | SET k v | 1.1 GET k = null

    10a.7 [5] a lower number is rejected because its reply is no longer stored
      open | 1.1 INCR n | 1.5 INCR n | 1.1 INCR n = ERR | 1.3 INCR n = ERR | 1.4 INCR n = ERR | 1.5 INCR n = 2 | 1.6 INCR n = 3

    10a.9 [3 4] each session has its own numbers
      open | open | 1.1 INCR n = 1 | 2.1 INCR n = 2 | 1.1 INCR n = 1 | 2.1 INCR n = 2 | 2.2 INCR n = 3 | 1.2 INCR n = 4
           | 1.90 INCR n = 5 | 2.3 INCR n = 6
  `)

  check("10a.8", [6], "a command in an unknown session is rejected", () => {
    const machine = inSession()
    for (const name of ["2", "0", "", "01", "x"])
      refuses(machine, once(name, 1, "INCR n"), "NOSESSION", `session 1 is open; a command in session ${show(name)}`)
    machine.answers(plain("GET n"), { type: "null" }, "GET n")
  })

  check("10a.40", [6], "a client cannot use `constructor` or `__proto__`, which every object has, as a session", () => {
    const machine = inSession()
    for (const name of ["constructor", "__proto__", "toString"]) {
      const trap = `\`sessions[${show(name)}]\` finds an inherited property; \`Object.hasOwn\` does not`
      refuses(machine, once(name, 1, "INCR n"), "NOSESSION", `a client names the session ${show(name)}\n(${trap})`)
    }
    machine.answers(plain("GET n"), { type: "null" }, "GET n")
  })

  check("10a.10", [7], "with too many sessions, the least recently used one is evicted", { timeFactor: 5 }, () => {
    const most = project.maxSessions
    same(most, 1000, "maxSessions")
    const machine = new Machine()
    for (let i = 0; i < most; i++) machine.do(open)
    machine.do(once("1", 1, "INCR n")) // so that session 2 is the least recently used
    machine.answers(open, bulk(String(most + 1)), "1,000 sessions exist; session 1 is used; another is opened")
    same(Object.keys(machine.state.sessions).length, most, "the number of stored sessions")
    refuses(machine, once("2", 1, "INCR n"), "NOSESSION", "a command in session 2, the least recently used")
    machine.answers(once("1", 1, "INCR n"), integer(1), "session 1 still exists, with its last reply")
    machine.answers(once("3", 1, "INCR n"), integer(2), "session 3 still exists as well")
    machine.answers(open, bulk(String(most + 2)), "one more session is opened")
    refuses(machine, once("4", 1, "INCR n"), "NOSESSION", "after that, a command in session 4")
    machine.answers(once("1", 1, "INCR n"), integer(1), "session 1 still exists")
  })

  check("10a.16", [7], "a repeated command counts as a use of its session", { timeFactor: 5 }, () => {
    const most = project.maxSessions
    const machine = new Machine()
    for (let i = 0; i < most; i++) machine.do(open)
    for (let i = 1; i <= most; i++) machine.do(once(String(i), 1, "INCR n"))
    const scenario = "1,000 sessions, each used once in turn; then session 1 again, with the same number"
    machine.answers(once("1", 1, "INCR n"), integer(1), scenario)
    machine.do(open)
    refuses(machine, once("2", 2, "INCR n"), "NOSESSION", "another session is opened, which evicts session 2")
    machine.answers(once("1", 1, "INCR n"), integer(1), "session 1 still exists")
  })

  check("10a.11", [8], "an entry that is not a request gets an error reply and changes nothing", () => {
    const machine = inSession()
    machine.do(plain("SET k v"))
    const commands: readonly Json[] = [
      { type: "plain" },
      { type: "twice", command: { name: "SET", args: ["k", "1"] } },
      { type: "plain", command: { name: "SET" } },
      { type: "plain", command: { name: "SET", args: ["k", 1] } },
      { type: "once", session: "1", command: { name: "INCR", args: ["n"] } },
      { type: "once", session: "1", sequence: 0, command: { name: "INCR", args: ["n"] } },
      { type: "once", session: "1", sequence: 1.5, command: { name: "INCR", args: ["n"] } },
      { type: "once", session: 1, sequence: 1, command: { name: "INCR", args: ["n"] } },
    ]
    for (const json of ["SET k 1", 7, true, [], ["SET", "k", "1"], {}, ...commands])
      refuses(machine, json, "ERR", `an entry with the command ${show(json)}`)
    machine.answers(plain("GET k"), bulk("v"), "GET k afterwards")
  })

  check("10a.12", [9], "two servers that apply the same entries have identical states", () => {
    const lines = ["SET a 1", "INCR a", "DEL b", "CAS a 2 9", "KEYS *", "NOPE", "GET a"]
    const requests = Array.from({ length: 300 }, (_, i): Request => {
      const line = lines[i % lines.length] ?? ""
      if (i % 11 === 0) return open
      return i % 3 === 0 ? plain(line) : once(String(1 + (i % 9)), 1 + (i >> 3), line)
    })
    const [one, other] = [new Machine(), new Machine()]
    for (const [i, request] of requests.entries()) {
      const replies: readonly RespValue[] = [one.do(request), other.do(request)]
      same(replies[0], replies[1], `the same ${i + 1} requests on two machines: the last reply from each`)
    }
    const texts = [one, other].map(({ state }) => JSON.stringify(state))
    holds(texts[0] === texts[1], "300 requests on two machines", "identical states", "different states")
    const read = JSON.parse(texts[0] ?? "") as Machine["state"]
    same(read, one.state, "the state after a round trip through JSON")
    const third = new Machine()
    third.state = read
    same(third.do(plain("INCR z")), one.do(plain("INCR z")), "a machine that continues from that state")
  })

  check("10a.13", [9], "`applied` counts every entry", () => {
    const machine = new Machine()
    const repeated = once("1", 1, "INCR n")
    const requests = [plain("GET k"), open, repeated, repeated, once("9", 1, "GET k"), plain("NOPE")]
    for (const [i, request] of requests.entries()) {
      machine.do(request)
      const scenario = `after ${i + 1} requests, ending with ${show(request)}: \`applied\``
      same(machine.state.applied, i + 1, scenario)
    }
  })

  check("10a.17", [45], "a long reply is not stored; its command is rerun", () => {
    const machine = new Machine()
    const value = "v".repeat(5_000)
    machine.do(plain(`SET k ${value}`))
    machine.do(open)
    const size = JSON.stringify(machine.state).length
    for (const line of ["GET k", "GET k"])
      machine.answers(
        once("1", 1, line),
        { type: "bulk", value },
        "GET k in a session, twice with the same number; the value is 5,000 bytes long",
      )
    const grown = JSON.stringify(machine.state).length - size
    const more = `${grown} more characters`
    holds(grown < 2_000, "GET k in a session; the value is 5,000 bytes", "only a slightly larger state", more)
    machine.do(once("1", 2, "INCR n"))
    machine.answers(once("1", 2, "INCR n"), { type: "integer", value: "1" }, "then INCR n, twice with the same number")
  })

  check("10a.14", [10], "SESSION OPEN and SESSION ONCE become `open` and `once`", () => {
    const asks = (line: string, expected: Request) => {
      matches(project.toRequest(command(line)), expected, line)
    }
    asks("SESSION OPEN", open)
    asks("session open", open)
    asks("SESSION ONCE 7 12 SET k v", once("7", 12, "SET k v"))
    asks("Session Once 7 12 incr n", once("7", 12, "incr n"))
    asks("SESSION ONCE 7 12 PING", once("7", 12, "PING"))
    asks("SET SESSION OPEN", plain("SET SESSION OPEN"))
    asks("GET k", plain("GET k"))
    asks("whatever", plain("whatever"))
    const bytes = { name: "SET", args: ["", "\u00ff\r\n"] }
    matches(project.toRequest(bytes), { type: "plain", command: bytes }, "SET with binary arguments")
  })

  check("10a.15", [10], "any other SESSION command gets an error reply", () => {
    const numbers = ["0", "-1", "1.5", "x", "", "1e3", "0x1", "9".repeat(30)]
    const words = ["", " OPEN now", " CLOSE", " ONCE", " ONCE 7", " ONCE 7 12"]
    for (const more of [...words, ...numbers.map((number) => ` ONCE 7 ${number} GET k`)]) {
      const line = `SESSION${more}`
      const reply = project.toRequest(command(line))
      holds(reply.type === "error" && reply.value.startsWith("ERR "), line, "an error reply, ERR …", show(reply))
    }
  })
})
