// A deterministic simulation of the checkout. docs/learn/your-own-system.md explains it.
import { createHash } from "node:crypto"
import { expect, test, vi } from "vitest"
import { checkout, type Services } from "./checkout.ts"

vi.useFakeTimers()

const sleep = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms))

/** Makes the world for one run. Its clock, its random numbers and its network depend on nothing but the seed. */
function createWorld(seed: number, slowestMs: number) {
  vi.clearAllTimers()
  vi.setSystemTime(0)

  let draws = 0
  const random = () => createHash("sha256").update(`${seed} ${draws++}`).digest().readUInt32BE() / 2 ** 32

  let calls = 0
  const trace: string[] = []
  const log = (text: string) => trace.push(`t=${String(Date.now()).padEnd(5)} ${text}`)

  /** Takes a message across the network. Most are quick, some are slow, and a few never arrive. */
  async function travel(message: string): Promise<void> {
    if (random() < 0.01) {
      log(`${message} is lost`)
      await new Promise(() => undefined)
    }
    const longest = random() < 0.05 ? slowestMs : 50
    await sleep(Math.ceil(random() * longest))
  }

  /** A remote call is a request that travels, an effect that happens at one instant, and a reply that travels back. */
  async function call<T>(name: string, effect: () => T): Promise<T> {
    const label = `${name} #${++calls}`
    log(`${label} is sent`)
    await travel(label)

    const result = effect()
    log(`${label} is executed`)

    await travel(`the reply to ${label}`)
    log(result === undefined ? `${label} returns` : `${label} returns ${JSON.stringify(result)}`)
    return result
  }

  return { random, trace, log, call }
}

async function simulate(seed: number) {
  const { random, trace, log, call } = createWorld(seed, 3_000) // slower than the checkout's timeout

  // The database and the bank are just these variables.
  const paid = new Set<string>()
  const usedKeys = new Set<string>()
  let charges = 0

  const services: Services = {
    isPaid: (order) => call("isPaid", () => paid.has(order)),
    markPaid: (order) => call("markPaid", () => void paid.add(order)),
    charge: (_cents, options) =>
      call("charge", () => {
        if (options && usedKeys.has(options.idempotencyKey)) return
        if (options) usedKeys.add(options.idempotencyKey)
        charges++
      }),
    sleep,
  }

  // The customer clicks on "Pay", and does so again within the next minute.
  let isConfirmed = false
  async function click(afterMs: number): Promise<void> {
    await sleep(afterMs)
    log("the customer clicks")
    if (await checkout("order-1", 2_500, services)) isConfirmed = true
  }

  void click(0)
  void click(Math.ceil(random() * 60_000))
  await vi.runAllTimersAsync()
  return { charges, isConfirmed, trace }
}

const seeds = Array.from({ length: 1_000 }, (_, i) => i + 1)

test("an order is charged at most once, and exactly once if it is confirmed", async () => {
  for (const seed of seeds) {
    const { charges, isConfirmed, trace } = await simulate(seed)

    const isCorrect = isConfirmed ? charges === 1 : charges <= 1
    if (!isCorrect) expect.fail([`seed ${seed} ends with ${charges} charges`, ...trace].join("\n"))
  }
}, 60_000)

test("most orders are confirmed, and some need a retry", async () => {
  const runs = []
  for (let seed = 1; seed <= 100; seed++) runs.push(await simulate(seed))

  const attemptsIn = (trace: string[]) => trace.filter((line) => /isPaid .* is sent/.test(line)).length
  expect(runs.filter(({ isConfirmed }) => isConfirmed).length).toBeGreaterThan(90)
  expect(runs.filter(({ trace }) => attemptsIn(trace) > 2).length).toBeGreaterThan(5)
})

test("a seed always gives the same run", async () => {
  for (let seed = 1; seed <= 100; seed++) expect(await simulate(seed)).toEqual(await simulate(seed))
})
