/**
 * `WatchedEngine`, a harness for the student's `ServerEngine`.
 *
 * A test gives each input a name. A request whose name begins with `slow`, such as `slow-a`, gets no reply until the
 * engine gives up on it. What the engine does is recorded as text:
 *
 *     handle m                  it passes the input m to `handleAll`
 *     save 0 to 1               it saves the state after the first call of `handleAll`
 *     send m                    it sends the message that the input m caused
 *     reply a OK                it replies to the request a; or `reply slow-a UNKNOWN`
 *     restart electionTimeout   it restarts that timer
 */
import { setTimeout as wait } from "node:timers/promises"
import { citing, assertTrue, assertEqual, rethrow, turn, type After } from "#suite"
import type {
  ClientInput,
  Output,
  RespValue,
  RunningEngine,
  WaitingClient,
} from "../../../../projects/10-the-system/contract.ts"
import { abridged } from "../../../support/raft/changes.ts"
import { project } from "../project.ts"
import { plain } from "../../../support/store/requests.ts"
import { ok } from "../../../support/store/values.ts"

/** The rule that says what an engine does in each of its states. */
const ruleFor = { running: 26, paused: 30, closed: 31 }

const eventLoopRuns = "the event loop runs"

/** A test double for the replica. It only counts the calls of `handleAll`. */
interface FakeReplica {
  readonly node: { readonly calls: number }
}

/** A message or a timeout, which the engine receives through `put`. */
interface RaftInput {
  readonly type: "message" | "heartbeatTimeout" | "electionTimeout"
  readonly name: string
}

/** Something that the engine did wrong, and what had happened until then. */
interface Problem {
  readonly rule: number
  readonly scenario: string
  readonly expected: string
  readonly got: string
}

interface RequestOptions {
  readonly more?: object
  readonly times?: number
  readonly word?: string
}

export type FakeOutput = Output<WaitingClient, FakeReplica["node"], string>

/**
 * The engine under test, with fakes for everything around it. The fake replica returns a save for each batch, a message
 * for each of Raft's inputs, and the reply OK for each request whose name does not begin with `slow`.
 *
 * When the engine does something wrong, the fakes only note it, and `verify` reports it later. If a fake threw instead,
 * the engine would catch the error and treat it as a broken disk.
 */
export class WatchedEngine {
  /** What the test has done, for failure messages. */
  readonly actions: string[] = []
  /** The inputs that `handleAll` has received, by name. */
  readonly handled: string[] = []
  /** What the engine has executed: `save 0 to 1`, `send m`, `reply a OK`, `restart electionTimeout`. */
  readonly executed: string[] = []
  /** The arguments of `onBroken`. */
  readonly errors: unknown[] = []
  readonly engine: RunningEngine<FakeReplica, RaftInput>
  /** Called with each addition to `executed`, and with `handle <name>` for each input. */
  onEvent: (event: string, input?: RaftInput | ClientInput) => void = () => undefined
  /** A test can set this to change the outputs that the fake replica returns for a batch. */
  changeOutputs: (outputs: readonly FakeOutput[]) => readonly FakeOutput[] = (outputs) => outputs
  /** What the engine's option `isBusy` returns. */
  isBusy = false

  #state: "running" | "paused" | "closed" = "running"
  #areTimersOn = false
  #isBrokenByTest = false
  /** Whether the test is inside a call of one of the engine's methods. */
  #isInCall = false
  #calls = 0
  /** What the engine did after each of the test's actions, by the action's index. */
  readonly #reactions = new Map<number, string[]>()
  /** The first thing that the engine did wrong. */
  #problem: Problem | undefined
  /**
   * Raft's inputs that have not reached `handleAll` yet. `arrivedOutsideCallback` is false for one that arrived while
   * the engine was executing outputs.
   */
  readonly #queuedRaftInputs: { readonly name: string; readonly arrivedOutsideCallback: boolean }[] = []
  readonly #queuedRequests: string[] = []
  /** How many of the engine's callbacks are running. */
  #callbackDepth = 0
  /** The names of the requests that get no reply until the engine gives up on them. */
  readonly #slowRequests = new Map<WaitingClient, string>()
  /**
   * For each request by name: the reply that is `due` by now, the replies that it `got`, and how many `times` it was
   * sent.
   */
  readonly #replies = new Map<string, { due: string | null; readonly got: string[]; readonly times: number }>()

  /** Creates the engine. It is given the option `isBusy` only if `canBeBusy` is true. */
  constructor(after: After, { timeoutMs = 60_000, canBeBusy = false } = {}) {
    this.engine = new project.ServerEngine<FakeReplica, RaftInput, string>({
      replica: { node: { calls: 0 } },
      handleAll: (replica, inputs) => this.#handleAll(replica, inputs),
      ...(canBeBusy && { isBusy: (replica: FakeReplica) => this.#isBusy(replica) }),
      save: (before, next) => this.#save(before, next),
      send: (message) => this.#recordExecuted(`send ${message}`),
      timers: {
        start: () => {
          this.#areTimersOn = true
        },
        stop: () => {
          this.#areTimersOn = false
        },
        restart: (name) => this.#recordExecuted(`restart ${name}`),
      },
      timeoutMs,
      onBroken: (error) => {
        this.errors.push(error)
      },
    })
    after(() => this.engine.close())
    this.#call("new ServerEngine", () => undefined)
  }

  /** What the test has done, with a line for each time that the event loop has run, and what the engine did then. */
  get scenario(): string {
    const lines: string[] = []
    let start = 0

    for (const [at, action] of this.actions.entries()) {
      const isLast = at === this.actions.length - 1
      const reactions = this.#reactions.get(at) ?? []
      if (action !== eventLoopRuns && reactions.length === 0 && !isLast) continue

      const actions = abridged(this.actions.slice(start, at + 1), String, "; ")
      const idle = action === eventLoopRuns ? " → nothing happens" : ""
      lines.push(actions + (reactions.length > 0 ? ` → ${abridged(reactions, String)}` : idle))
      start = at + 1
    }

    return lines.join("\n")
  }

  put(name: string, type: RaftInput["type"] = "message"): void {
    if (this.#state !== "closed") {
      this.#queuedRaftInputs.push({ name, arrivedOutsideCallback: this.#callbackDepth === 0 })
    }
    this.#call(`put ${type} ${name}`, () => this.engine.put({ type, name }))
  }

  /**
   * Sends the engine a request. `more` is passed on as the engine's argument of that name, and `times` repeats the
   * request with the same callback. `word` is an argument for its command.
   */
  request(name: string, { more, times = 1, word }: RequestOptions = {}): void {
    const replies = { due: this.#state === "closed" ? "an error" : null, got: new Array<string>(), times }
    this.#replies.set(name, replies)

    const answer = (reply: RespValue): void => {
      const word = reply.type === "error" ? (reply.value.split(" ")[0] ?? "") : "OK"
      replies.got.push(replies.due === "an error" && reply.type === "error" ? "an error" : word)
      if (word === "OK") replies.due ??= "OK"
      if (word === "UNKNOWN" && replies.due === null) {
        this.#noteProblem(
          28,
          `a giveUp for ${name}, which the replica answers`,
          "UNKNOWN, although the replica has not said so",
        )
      }
      this.#recordExecuted(`reply ${name} ${word}`)
    }

    const request = plain(word === undefined ? name : `${name} ${word}`)
    for (let i = 0; i < times; i++) {
      if (this.#state !== "closed") this.#queuedRequests.push(name)
      this.#call(`request ${name}`, () => this.engine.request(request, answer, more))
    }
  }

  pause(): void {
    if (this.#state === "running") this.#state = "paused"
    this.#call("pause", () => this.engine.pause())
  }

  resume(): void {
    if (this.#state === "paused") this.#state = "running"
    this.#call("resume", () => this.engine.resume())
  }

  close(): void {
    this.#expectClosed()
    this.#call("close", () => this.engine.close())
  }

  /** Throws `error` into the engine, and expects the engine to close itself. Call this from `onEvent`. */
  breakWith(error: Error, action: string): never {
    this.actions.push(action)
    this.#isBrokenByTest = true
    this.#expectClosed()
    throw error
  }

  /** Lets the event loop run, and then verifies. */
  async settle(): Promise<void> {
    await settle([this])
  }

  /** Fails if the engine has done something wrong, or has left something undone. */
  verify(): void {
    const { scenario } = this
    // The engine catches what its own code throws, too. That error explains more than anything that follows from it.
    if (this.errors.length > 0 && !this.#isBrokenByTest) rethrow(this.errors[0], scenario)

    this.#checkTimers()
    const problem = this.#problem
    if (problem) {
      citing([problem.rule], () =>
        assertTrue(false, { scenario: problem.scenario, expected: problem.expected, got: problem.got }),
      )
    }

    const isRunning = this.#state === "running"
    const overdue = this.#queuedRaftInputs.map(({ name }) => name)
    if (!this.isBusy) overdue.push(...this.#queuedRequests)
    if (isRunning) assertEqual(overdue, [], `${scenario}\nthe inputs that have not reached handleAll`)

    for (const [name, { due, got, times }] of this.#replies) {
      const isAnswered = isRunning && !name.startsWith("slow") && !this.#queuedRequests.includes(name)
      const expected = due ?? (isAnswered ? "OK" : null)
      const expectedReplies = expected === null ? [] : Array<string>(times).fill(expected)
      assertEqual(got, expectedReplies, `${scenario}\nthe replies to request ${name}`)
    }
  }

  #noteProblem(rule: number, expected: string, got: string): void {
    this.#problem ??= { rule, scenario: this.scenario, expected, got }
  }

  #isBusy({ node }: FakeReplica): boolean {
    if (node.calls < this.#calls - 1) this.#noteProblem(29, "isBusy to get the current replica", "an older one")
    return this.isBusy
  }

  #save(before: FakeReplica["node"], next: FakeReplica["node"]): void {
    const event = `save ${before.calls} to ${next.calls}`
    if (before.calls !== next.calls - 1) this.#noteProblem(26, "`save` to get the two nodes of its output", event)
    this.#recordExecuted(event)
  }

  #expectClosed(): void {
    this.#state = "closed"
    for (const replies of this.#replies.values()) replies.due ??= "UNKNOWN"
  }

  #call(action: string, body: () => void): void {
    this.actions.push(this.#callbackDepth > 0 ? `from that callback: ${action}` : action)

    const wasInCall = this.#isInCall
    this.#isInCall = true
    body()
    this.#isInCall = wasInCall

    if (this.#callbackDepth === 0) this.#checkTimers() // in a callback, the engine may be in the middle of closing
  }

  #checkTimers(): void {
    const shouldBeOn = this.#state === "running"
    if (this.#areTimersOn === shouldBeOn) return

    const expected = shouldBeOn ? "running" : "stopped"
    const got = `no call of \`options.timers.${shouldBeOn ? "start" : "stop"}()\``
    const rule = this.actions.at(-1) === "resume" ? ruleFor.paused : ruleFor[this.#state]
    this.#noteProblem(rule, `options.timers to be ${expected} after \`${this.actions.at(-1)}\``, got)
  }

  #recordReaction(reaction: string): void {
    const at = this.actions.length - 1
    const reactions = this.#reactions.get(at) ?? []
    reactions.push(reaction)
    this.#reactions.set(at, reactions)
  }

  #recordExecuted(event: string): void {
    this.executed.push(event)
    this.#recordReaction(event)
    this.#callbackDepth++
    try {
      this.onEvent(event)
    } finally {
      this.#callbackDepth--
    }
  }

  #handleAll(replica: FakeReplica, inputs: readonly (RaftInput | ClientInput)[]) {
    if (inputs.length === 0) return { replica, outputs: [] }

    const names = inputs.map((input) => (input.type === "giveUp" ? "giveUp" : nameOf(input)))
    this.#recordReaction(`handleAll(${abridged(names, String)})`)

    if (this.#state !== "running") {
      this.#noteProblem(ruleFor[this.#state], `no input for a ${this.#state} replica`, "a call of handleAll")
    }
    if (this.#isInCall) {
      this.#noteProblem(26, "the input to be queued", `a call of handleAll inside \`${this.actions.at(-1)}\``)
    }
    if (replica.node.calls !== this.#calls) {
      this.#noteProblem(26, "handleAll to get the replica that it returned last", "an older one")
    }

    const outputs = inputs.flatMap((input) => this.#handle(input))
    const node = { calls: ++this.#calls }
    return {
      replica: { node },
      outputs: this.changeOutputs([{ type: "save", before: replica.node, after: node }, ...outputs]),
    }
  }

  #handle(input: RaftInput | ClientInput): readonly FakeOutput[] {
    if (input.type === "giveUp") return this.#giveUp(input)

    const name = nameOf(input)
    const [first] = this.#queuedRaftInputs
    if (input.type === "request" && first?.arrivedOutsideCallback) {
      this.#noteProblem(
        29,
        `${first.name}, which was passed to put, before the waiting requests`,
        `request ${name} first`,
      )
    }

    const next = input.type === "request" ? this.#queuedRequests.shift() : this.#queuedRaftInputs.shift()?.name
    if (next === undefined || name !== next) {
      this.#noteProblem(26, `handleAll to get ${next ?? "nothing"} next`, `${input.type} ${name}`)
    }

    this.handled.push(name)
    this.onEvent(`handle ${name}`, input)

    if (input.type !== "request") return [{ type: "send", message: name }]
    if (!name.startsWith("slow")) return [{ type: "reply", client: input.client, reply: ok }]
    this.#slowRequests.set(input.client, name)
    return []
  }

  #giveUp(input: ClientInput): readonly FakeOutput[] {
    const { client } = input
    const name = this.#slowRequests.get(client)
    const replies = this.#replies.get(name ?? "")
    if (name === undefined || !replies) return []

    this.#slowRequests.delete(client)
    replies.due ??= "UNKNOWN"
    this.handled.push(`giveUp ${name}`)
    this.onEvent(`handle giveUp ${name}`, input)
    return [{ type: "reply", client, reply: { type: "error", value: "UNKNOWN too slow" } }]
  }
}

function nameOf(input: Exclude<RaftInput | ClientInput, { readonly type: "giveUp" }>): string {
  if (input.type !== "request") return input.name
  return "command" in input.request ? input.request.command.name : ""
}

/** `settle` stops after this many events, in case an engine never becomes idle. */
const maxEvents = 100_000

/**
 * Lets the event loop run until the engines have stopped working, and then verifies them. It waits for turns of the
 * event loop rather than for a fixed time, so a busy machine makes no difference.
 */
export async function settle(all: readonly WatchedEngine[]): Promise<void> {
  const progress = (): number => all.reduce((sum, { handled, executed }) => sum + handled.length + executed.length, 0)
  for (const watched of all) watched.actions.push(eventLoopRuns)

  let before = -1
  while (before < progress() && before < maxEvents) {
    before = progress()
    await wait(1) // ends after any `setTimeout(…, 0)` of the engine's
    for (let i = 0; i < 5; i++) await turn()
  }

  for (const watched of all) watched.verify()
}

/** Whether the engine passes dozens of waiting requests to `handleAll` in one call. The rules also allow one by one. */
export async function passesInputsTogether(after: After): Promise<boolean> {
  const watched = new WatchedEngine(after)
  for (let i = 1; i <= 40; i++) watched.request(`r${i}`)
  await watched.settle()
  return watched.engine.node.calls === 1
}
