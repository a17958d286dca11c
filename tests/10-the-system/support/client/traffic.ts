/** Records what a client sends to the scripted servers, so that a failure can show the conversation. */
import { showTrafficWith, type After } from "#suite"
import type { Address } from "../../../../projects/10-the-system/contract.ts"
import { clip } from "../../../../workshop/lib/text/style.ts"

interface Exchange {
  readonly port: number
  readonly command: string
  readonly answer: string
}

/** The traffic of the latest client that a test has connected. */
class Traffic {
  #exchanges: Exchange[] = []
  /** The ports that the latest client was given, and those that any earlier client was given. */
  #ports: readonly number[] = []
  readonly #earlierPorts = new Set<number>()

  beginClient(addresses: readonly Address[]): void {
    for (const port of this.#ports) this.#earlierPorts.add(port)
    this.#ports = addresses.map(({ port }) => port)
    this.#exchanges = []
    showTrafficWith(() => this.#format())
  }

  record(exchange: Exchange): void {
    this.#exchanges.push(exchange)
  }

  #format(): string | undefined {
    // Some tests run many clients at once. We cannot tell which of them has failed, so nothing is shown.
    const isOfEarlierClient = ({ port }: Exchange): boolean =>
      this.#earlierPorts.has(port) && !this.#ports.includes(port)
    if (this.#exchanges.some(isOfEarlierClient)) return undefined

    return this.#reachableExchanges().map(formatExchange).join("\n") || undefined
  }

  /** Leaves out the servers that the client has never heard of. The test itself talks to those. */
  #reachableExchanges(): readonly Exchange[] {
    const known = new Set(this.#ports)
    return this.#exchanges.filter(({ port, answer }) => {
      const [, movedTo] = /^-MOVED .*:(\d+)/.exec(answer) ?? []
      if (known.has(port) && movedTo !== undefined) known.add(Number(movedTo))
      return known.has(port)
    })
  }
}

const trafficByTest = new WeakMap<After, Traffic>()

/** @param after  identifies the test, since each test has its own */
export function trafficOf(after: After): Traffic {
  const traffic = trafficByTest.get(after) ?? new Traffic()
  trafficByTest.set(after, traffic)
  return traffic
}

const maxTextLength = 40

function formatExchange({ port, command, answer }: Exchange): string {
  return `to port ${port}: ${clip(command, maxTextLength)} → ${clip(formatAnswer(answer), maxTextLength)}`
}

function formatAnswer(answer: string): string {
  if (answer === "hang up") return "the connection breaks"
  if (answer === "silence") return "no reply"

  const withoutLength = answer.replace(/^\$\d+\r\n/, "")
  return withoutLength.replaceAll("\r\n", " ").trim()
}
