import { setTimeout as wait } from "node:timers/promises"
import { isDeepStrictEqual } from "node:util"
import { isInterrupted, type After } from "../lib/clean-up.ts"
import { makeTree } from "../lib/trees.ts"
import { reference } from "../run/code-source.ts"
import { withoutOperatorAdvice } from "../raft/cluster/learner-data.ts"
import { Load, type Client, type Connect } from "../raft/cluster/load.ts"
import { LocalCluster, serverNames, type ServerState } from "../raft/cluster/local-cluster.ts"
import { ClusterViolation } from "../raft/cluster/violation.ts"
import { linkClient } from "../raft/link/link.ts"
import { pageFiles } from "../web/page-files.ts"
import {
  clusterCommand,
  historyLength,
  type ClusterCommand,
  type ClusterData,
  type ServerData,
  type Period,
} from "./cluster-data.ts"
import { serve, type Place } from "../web/http-server.ts"
import { labPage } from "./lab-files.ts"

/** In milliseconds. */
const updateInterval = 250

/** The average pause between a client's requests, in milliseconds. */
const pause = 200

export interface System {
  /** The command that starts a server. */
  readonly server: readonly string[]
  /** The label shown on the page, which says whose servers are running. */
  readonly what: string
}

/**
 * Serves a page for killing, pausing and isolating real servers. Meanwhile, clients send requests, and the results are
 * checked.
 * @returns the page's URL
 */
export async function serveCluster(
  after: After,
  place: Place,
  { server, count, what }: System & { readonly count: number },
): Promise<string> {
  const folder = makeTree("live")
  const cluster = await LocalCluster.open(after, server, folder, { ids: serverNames(count), canBeCut: true })
  cluster.heal()
  const { connectCluster } = await linkClient(reference)
  const live = new LiveCluster(after, cluster, connectCluster)
  const handle = (body: unknown): Promise<string> => live.execute(clusterCommand.parse(body))
  const { address, broadcast } = await serve(after, {
    place,
    files: await pageFiles({ ...labPage, name: "cluster" }, {}),
    handle,
  })
  const sendUpdates = async (): Promise<void> => {
    while (!isInterrupted()) {
      broadcast(JSON.stringify({ what, ...(await live.inspect()) } satisfies ClusterData))
      await wait(updateInterval)
    }
  }
  sendUpdates().catch((error: unknown) => broadcast(JSON.stringify({ problem: String(error) })))
  return address
}

class LiveCluster {
  readonly #cluster: LocalCluster
  readonly #load: Load
  /** Sends the commands that the student types. */
  readonly #client: Client
  #stop: () => void = () => undefined
  readonly #startTime = performance.now()
  readonly #isolated = new Set<string>()
  readonly #periods = new Map<string, readonly Period[]>()
  #waits: ClusterData["waits"] = []
  #end: ClusterData["end"] = "working"

  constructor(after: After, cluster: LocalCluster, connect: Connect) {
    const { addresses } = cluster
    this.#cluster = cluster
    this.#client = connect({ addresses, patience: Infinity }) // the cluster may be healed much later
    after(() => this.#client.close())
    this.#load = new Load(after, { connect, addresses, pause, patience: Infinity })
    const stopped = new Promise<void>((resolve) => (this.#stop = resolve))
    this.#load.checkDuring(stopped).then(
      () => (this.#end = "passed"),
      (error: unknown) =>
        (this.#end = { violation: error instanceof ClusterViolation ? error.message : String(error) }),
    )
  }

  readonly #now = (): number => performance.now() - this.#startTime

  async inspect(): Promise<Omit<ClusterData, "what">> {
    const seen = await this.#cluster.inspect()
    const now = this.#now()
    const servers = seen.map((each) => this.#dataOf(each, now))
    const { answered, checked, waiting } = this.#load
    const times = answered === 0 ? waiting.map(() => 0) : waiting // ignore server startup time
    this.#waits = [...this.#waits.filter(({ at }) => at > now - historyLength), { at: now, times }]
    return { now, servers, waits: this.#waits, answered, checked, end: this.#end }
  }

  #dataOf({ id, port, health, status }: ServerState, now: number): ServerData {
    const known = this.#periods.get(id) ?? []
    const { role = null, currentTerm: term = 0, lastIndex = 0, lastTerms = [], commitIndex = 0 } = status ?? {}
    const last = known.at(-1)
    const current = { health, isCut: this.#isolated.has(id), role, term }
    const isSame = last && isDeepStrictEqual(last, { ...last, ...current })
    const all = isSame ? known : [...known, { since: now, ...current }]
    const periods = all.filter((_, i) => (all[i + 1]?.since ?? now) > now - historyLength)
    this.#periods.set(id, periods)
    const lastLines = health === "stopped" ? this.#cluster.linesOf(id).slice(-4).map(withoutOperatorAdvice) : []
    return { id, port, lastIndex, lastTerms, commitIndex, periods, lastLines }
  }

  /** @returns the text to show on the page */
  async execute({ command, what }: ClusterCommand): Promise<string> {
    switch (command) {
      case "kill":
      case "pause":
      case "start":
        this.#cluster[command](what)
        break
      case "cut off":
        this.#isolated.add(what)
        break
      case "connect":
        this.#isolated.delete(what)
        break
      case "heal":
        this.#isolated.clear()
        this.#cluster.heal()
        break
      case "check":
        if (this.#end === "working") this.#end = "checking"
        this.#stop()
        break
      case "send":
        return await this.#sendCommand(what)
    }
    this.#cluster.isolate([...this.#isolated])
    return ""
  }

  async #sendCommand(line: string): Promise<string> {
    const words = line.match(/\S+/g)?.map((word) => Buffer.from(word).toString("latin1"))
    if (!words) return "Type a command, such as SET x 1."
    const start = this.#now()
    const answer = await this.#client.command(...words).catch((error: unknown) => ({ value: String(error) }))
    const text = "value" in answer ? answer.value : "items" in answer ? JSON.stringify(answer.items) : "(nil)"
    return `${Buffer.from(text, "latin1").toString()} after ${Math.round(this.#now() - start)} ms`
  }
}
