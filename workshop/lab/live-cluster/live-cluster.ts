/** The HTTP backend of `lab --cluster`. It runs a cluster of real processes, and reports on them to a page. */
import { join } from "node:path"
import { setTimeout as wait } from "node:timers/promises"
import { isDeepStrictEqual } from "node:util"
import { makeTempFolder } from "#host/temp-folders"
import { isInterrupted, type After } from "../../lib/clean-up.ts"
import { courseRoot } from "../../lib/roots.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { withoutOperatorAdvice } from "../../raft/cluster/student-data.ts"
import { LoadGenerator, type Client, type Connect } from "../../raft/cluster/load-generator.ts"
import { LocalCluster, serverNames, type ServerState } from "../../raft/cluster/local-cluster.ts"
import { ClusterViolation } from "../../raft/cluster/violation.ts"
import { loadClient } from "../../raft/loader/loader.ts"
import { pageFiles } from "../../web/page-files.ts"
import {
  clusterCommand,
  historyLength,
  type ClusterCommand,
  type ClusterData,
  type Exchange,
  type ServerData,
  type Period,
} from "./cluster-data.ts"
import { serve, type ListenOptions } from "../../web/http-server.ts"

const page = {
  name: "cluster",
  title: "The live cluster",
  description: "Kill, pause and cut off real servers, and watch what their clients notice.",
  folder: join(courseRoot, "workshop/lab/live-cluster/page"),
  stylesheet: "cluster.css",
}

/** How often the page gets new data, in milliseconds. */
const updateInterval = 250

/** The average pause between a client's requests, in milliseconds. */
const pause = 200

/** How many lines of a stopped server's output the page shows. */
const outputLines = 4

const maxExchanges = 5

/** The clients' keys are apart from the reader's, whose writes would otherwise look like lost ones. */
const keyPrefix = "clients:"

export interface ServerProgram {
  /** The command that starts a server. */
  readonly server: readonly string[]
  /** The label shown on the page, which says whose servers are running. */
  readonly label: string
}

/**
 * Serves a page for killing, pausing and isolating real servers. Meanwhile, clients send requests, and the results are
 * checked.
 * @returns the page's URL
 */
export async function serveCluster(
  after: After,
  listenOptions: ListenOptions,
  { server, count, label }: ServerProgram & { readonly count: number },
): Promise<string> {
  const folder = makeTempFolder("live")
  const cluster = await LocalCluster.open(after, server, folder, { ids: serverNames(count), canBePartitioned: true })
  cluster.heal()

  const { connectCluster } = await loadClient(referenceSource)
  const live = new LiveCluster(after, cluster, connectCluster)

  const handle = (body: unknown): Promise<null> => {
    live.execute(clusterCommand.parse(body))
    return Promise.resolve(null)
  }

  const files = await pageFiles(page, {})
  const { address, broadcast } = await serve(after, { listenOptions, files, handle })

  const sendUpdates = async (): Promise<void> => {
    while (!isInterrupted()) {
      const clusterData = await live.inspect()
      broadcast(JSON.stringify({ label, ...clusterData } satisfies ClusterData))
      await wait(updateInterval)
    }
  }
  sendUpdates().catch((error: unknown) => broadcast(JSON.stringify({ problem: String(error) })))

  return address
}

class LiveCluster {
  readonly #cluster: LocalCluster
  readonly #load: LoadGenerator
  /** Sends the commands that the student types. */
  readonly #client: Client
  #stop: () => void = () => undefined
  readonly #startTime = performance.now()
  readonly #isolated = new Set<string>()
  readonly #periods = new Map<string, readonly Period[]>()
  #waits: ClusterData["waits"] = []
  #exchanges: readonly Exchange[] = []
  #end: ClusterData["end"] = "working"

  constructor(after: After, cluster: LocalCluster, connect: Connect) {
    const { addresses } = cluster
    this.#cluster = cluster
    this.#client = connect({ addresses, timeoutMs: Infinity }) // the cluster may be healed much later
    after(() => this.#client.close())

    this.#load = new LoadGenerator(after, { connect, addresses, pause, keyPrefix, timeoutMs: Infinity })
    void this.#checkUntilStopped()
  }

  /**
   * Checks the clients' replies until the command `check` stops the clients, and records the result in `#end`.
   * @param started  resolves when the clients are running
   */
  async #checkUntilStopped(started?: Promise<void>): Promise<void> {
    this.#end = "working"
    const stopped = new Promise<void>((resolve) => (this.#stop = resolve))

    try {
      await started
      await this.#load.checkDuring(stopped)
      this.#end = "passed"
    } catch (error) {
      this.#end = { violation: error instanceof ClusterViolation ? error.message : String(error) }
    }
  }

  readonly #now = (): number => performance.now() - this.#startTime

  async inspect(): Promise<Omit<ClusterData, "label">> {
    const states = await this.#cluster.inspect()
    const now = this.#now()
    const servers = states.map((state) => this.#dataOf(state, now))

    const { answered, checkedAnswers: checked, waiting } = this.#load
    const times = answered === 0 ? waiting.map(() => 0) : waiting // ignore server startup time
    const recentWaits = this.#waits.filter(({ at }) => at > now - historyLength)
    this.#waits = [...recentWaits, { at: now, times }]

    return { now, servers, waits: this.#waits, answered, checked, exchanges: this.#exchanges, end: this.#end }
  }

  #dataOf({ id, port, health, status }: ServerState, now: number): ServerData {
    const { role = null, currentTerm: term = 0, lastIndex = 0, lastTerms = [], commitIndex = 0 } = status ?? {}
    const periods = this.#updatePeriods(id, { health, isPartitioned: this.#isolated.has(id), role, term }, now)

    const output = health === "stopped" ? this.#cluster.linesOf(id) : []
    const lastLines = output.slice(-outputLines).map(withoutOperatorAdvice)
    return { id, port, lastIndex, lastTerms, commitIndex, periods, lastLines }
  }

  /** Begins a new period if the server's state has changed, and drops the periods that ended too long ago. */
  #updatePeriods(id: string, current: Omit<Period, "since">, now: number): readonly Period[] {
    const known = this.#periods.get(id) ?? []
    const last = known.at(-1)
    const isUnchanged = last && isDeepStrictEqual(last, { since: last.since, ...current })
    const periods = isUnchanged ? known : [...known, { since: now, ...current }]

    const recent = periods.filter((_, i) => {
      const end = periods[i + 1]?.since ?? now
      return end > now - historyLength
    })
    this.#periods.set(id, recent)
    return recent
  }

  /**
   * Never waits for the cluster. A browser opens only six connections to a host, so a few requests that wait for a
   * majority would block the one that heals it.
   */
  execute({ command, argument }: ClusterCommand): void {
    switch (command) {
      case "kill":
      case "pause":
      case "start":
        this.#cluster[command](argument)
        break
      case "cut off":
        this.#isolated.add(argument)
        break
      case "connect":
        this.#isolated.delete(argument)
        break
      case "heal":
        this.#isolated.clear()
        this.#cluster.heal()
        break
      case "check":
        if (this.#end === "working") this.#end = "checking"
        this.#stop()
        break
      case "resume":
        if (this.#end === "passed") void this.#checkUntilStopped(this.#load.resume())
        break
      case "send":
        void this.#exchange(argument)
        break
    }

    this.#cluster.isolate([...this.#isolated])
  }

  async #exchange(line: string): Promise<void> {
    const awaited = { line, answer: null }
    this.#exchanges = [awaited, ...this.#exchanges].slice(0, maxExchanges)

    const answer = await this.#sendCommand(line)
    this.#exchanges = this.#exchanges.map((exchange) => (exchange === awaited ? { line, answer } : exchange))
  }

  async #sendCommand(line: string): Promise<string> {
    // The client takes and returns strings with one character for each byte.
    const words = line.match(/\S+/g)?.map((word) => Buffer.from(word).toString("latin1"))
    if (!words) return "Type a command, such as SET x 1."
    if (words.some((word) => word.includes(keyPrefix))) {
      return `was not sent: the keys that begin with "${keyPrefix}" are those of the four clients.`
    }

    const start = this.#now()
    const answer = await this.#client.command(...words).catch((error: unknown) => ({ value: String(error) }))
    const duration = Math.round(this.#now() - start)

    let bytes = "(nil)"
    if ("value" in answer) bytes = answer.value
    else if ("items" in answer) bytes = JSON.stringify(answer.items)
    return `${Buffer.from(bytes, "latin1").toString()} after ${duration} ms`
  }
}
