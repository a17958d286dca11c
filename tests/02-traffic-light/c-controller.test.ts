/**
 * Tests of the controller, which runs the crossing with a clock and UDP. A datagram such as `NS-R` sets the north-south
 * light to red (R, Y or G), and `NS-B` reports a press of its button.
 */
import { createSocket, type Socket } from "node:dgram"
import { once } from "node:events"
import { awaiting, test, group, assertTrue, assertRejects, assertEqual, turns, until, type After } from "#suite"
import type { Controller } from "../../projects/02-traffic-light/contract.ts"
import { FakeClock } from "../support/fake-clock.ts"
import { project } from "./support/project.ts"
import { slowDownSends } from "./support/slow-sends.ts"

/** A fake of the lights' hardware, which records the datagrams it receives. */
class Hardware {
  readonly socket: Socket
  readonly datagrams: string[] = []
  #wake: () => void = () => undefined

  static async open(after: After): Promise<Hardware> {
    const socket = createSocket("udp4")
    socket.bind(0, "127.0.0.1")
    await once(socket, "listening")
    after(() => socket.close())
    return new Hardware(socket)
  }

  constructor(socket: Socket) {
    this.socket = socket
    socket.on("message", (data) => {
      this.datagrams.push(data.toString("latin1"))
      this.#wake()
    })
  }

  /** What the lights show now: the last datagram for each direction. */
  get shown(): string {
    const last = (direction: string) =>
      this.datagrams.findLast((datagram) => datagram.startsWith(direction)) ?? "nothing"
    return `${last("NS")} ${last("EW")}`
  }

  async waitForLights(shown: string): Promise<void> {
    while (this.shown !== shown) {
      const description = `the datagrams that make the lights show ${shown}; they currently show ${this.shown}`
      await awaiting(description, new Promise<void>((resolve) => (this.#wake = resolve)))
    }
  }

  send(text: string, port: number): void {
    this.socket.send(text, port, "127.0.0.1")
  }
}

interface Fixture {
  readonly clock: FakeClock
  readonly hardware: Hardware
  readonly controller: Controller
}

async function startFixture(after: After): Promise<Fixture> {
  const clock = new FakeClock()
  const hardware = await Hardware.open(after)
  const target = { host: "127.0.0.1", port: hardware.socket.address().port }
  const controller = await project.startController({ clock, port: 0, hardware: target })
  after(() => controller.close())

  await hardware.waitForLights("NS-R EW-G")
  return { clock, hardware, controller }
}

/** The datagrams with repeats removed, since sending the same colour again is allowed. */
function withoutRepeats(datagrams: readonly string[]): readonly string[] {
  const last = new Map<string, string>()
  return datagrams.filter((datagram) => {
    const direction = datagram.slice(0, 2)
    const isChange = last.get(direction) !== datagram
    last.set(direction, datagram)
    return isChange
  })
}

/** Fails unless a new UDP socket can bind `port`. */
async function assertFree(after: After, port: number, scenario: string): Promise<void> {
  const again = createSocket("udp4")
  after(() => again.close())
  const free = once(again, "listening").then(
    () => "free",
    (error: unknown) => String(error),
  )
  again.bind(port, "127.0.0.1")
  assertEqual(await free, "free", scenario)
}

group("2c", "The controller", () => {
  test("2c.1", "on startup, the controller sets both lights, the red one first", { rules: [13] }, async ({ after }) => {
    const { hardware } = await startFixture(after)
    assertEqual(withoutRepeats(hardware.datagrams), ["NS-R", "EW-G"], "the datagrams on startup")
  })

  test(
    "2c.2",
    "the clock ticks every second: after 30 ticks, east-west turns yellow",
    { rules: [14] },
    async ({ after }) => {
      const { clock, hardware } = await startFixture(after)
      clock.advanceSeconds(30)
      await hardware.waitForLights("NS-R EW-Y")
      clock.advanceSeconds(5)
      await hardware.waitForLights("NS-G EW-R")
      assertEqual(
        withoutRepeats(hardware.datagrams),
        ["NS-R", "EW-G", "EW-Y", "EW-R", "NS-G"],
        "35 seconds: the datagrams",
      )
    },
  )

  test("2c.3", "only the expected datagrams are sent in a 100-second cycle", { rules: [14] }, async ({ after }) => {
    const { clock, hardware, controller } = await startFixture(after)
    const phases = [
      { seconds: 30, shown: "NS-R EW-Y" },
      { seconds: 5, shown: "NS-G EW-R" },
      { seconds: 60, shown: "NS-Y EW-R" },
      { seconds: 5, shown: "NS-R EW-G" },
    ]

    for (const { seconds, shown } of phases) {
      clock.advanceSeconds(seconds)
      await hardware.waitForLights(shown)
    }

    await controller.close()
    await turns()
    assertEqual(
      withoutRepeats(hardware.datagrams),
      ["NS-R", "EW-G", "EW-Y", "EW-R", "NS-G", "NS-Y", "NS-R", "EW-G"],
      "100 seconds: the datagrams",
    )
  })

  test(
    "2c.4",
    "a press does not count as a tick: a press at 14 s takes effect at 15 s",
    { rules: [14] },
    async ({ after }) => {
      const { clock, hardware, controller } = await startFixture(after)
      clock.advanceSeconds(14)
      hardware.send("NS-B", controller.port)
      // This is not a race, because the light changes even if the press arrives after the next tick.
      await turns()
      assertEqual(hardware.shown, "NS-R EW-G", "14 seconds, then NS-B: the lights, before the 15th second")

      clock.advanceSeconds(1)
      await hardware.waitForLights("NS-R EW-Y")
    },
  )

  test("2c.5", "the datagrams NS-B and EW-B count as button presses", { rules: [24] }, async ({ after }) => {
    const { clock, hardware, controller } = await startFixture(after)
    clock.advanceSeconds(20)
    hardware.send("NS-B", controller.port)
    await hardware.waitForLights("NS-R EW-Y")

    clock.advanceSeconds(5 + 15)
    await hardware.waitForLights("NS-G EW-R")
    hardware.send("EW-B", controller.port)
    await hardware.waitForLights("NS-Y EW-R")
  })

  test("2c.6", "any other datagram is ignored", { rules: [25] }, async ({ after }) => {
    const { clock, hardware, controller } = await startFixture(after)
    clock.advanceSeconds(20)

    const invalid = [
      "",
      "NS",
      "ns-b",
      "NS-B ",
      "NS-BB",
      "NS-G",
      "XX-B",
      "EW-B\n",
      "NS-B\n",
      "\u0000\u00ff",
      "{}",
      "__proto__-B",
    ]
    for (const datagram of invalid) hardware.send(datagram, controller.port)

    clock.advanceSeconds(9)
    await turns()
    assertEqual(hardware.shown, "NS-R EW-G", "20 seconds, twelve invalid datagrams, 9 seconds: the lights")

    clock.advanceSeconds(1)
    await hardware.waitForLights("NS-R EW-Y")
  })

  test("2c.7", "events are handled one at a time, in order of arrival", { rules: [14, 15] }, async ({ after }) => {
    const { clock, hardware, controller } = await startFixture(after)
    const startup = ["NS-R", "EW-G"]
    const cycle = ["EW-Y", "EW-R", "NS-G", "NS-Y", "NS-R", "EW-G"]

    const expected = [...startup]
    for (let n = 1; n <= 5; n++) {
      clock.advanceSeconds(100)
      expected.push(...cycle)
      await until(
        `the datagrams for ${n} full cycles`,
        () => withoutRepeats(hardware.datagrams).length >= expected.length,
      )
    }

    await controller.close()
    assertEqual(
      withoutRepeats(hardware.datagrams),
      expected,
      "the clock advances by 100 seconds, five times: the datagrams",
    )
  })

  test(
    "2c.8",
    "`close` stops the clock and frees the port; nothing is sent after that",
    { rules: [15] },
    async ({ after }) => {
      const { clock, hardware, controller } = await startFixture(after)
      await awaiting("`controller.close` to resolve", controller.close())
      assertEqual(clock.running, 0, "clock timers still running after close")

      const before = hardware.datagrams.length
      clock.advanceSeconds(100)
      hardware.send("NS-B", controller.port)
      await turns()
      assertEqual(hardware.datagrams.length, before, "close, then 100 seconds and a press: number of datagrams")
      await assertFree(after, controller.port, "the controller's port after close")
    },
  )

  test("2c.9", "two controllers in one process do not affect each other", { rules: [15] }, async ({ after }) => {
    const one = await startFixture(after)
    const two = await startFixture(after)

    one.clock.advanceSeconds(30)
    await one.hardware.waitForLights("NS-R EW-Y")
    assertEqual(two.hardware.shown, "NS-R EW-G", "30 seconds on the first controller's clock: the second one's lights")

    two.clock.advanceSeconds(30)
    await two.hardware.waitForLights("NS-R EW-Y")
    const sent = withoutRepeats(two.hardware.datagrams)
    assertEqual(sent, ["NS-R", "EW-G", "EW-Y"], "then 30 seconds on the second one's clock: its datagrams")
    assertTrue(one.controller.port !== two.controller.port, {
      scenario: "two controllers, both with port 0",
      expected: "two different ports",
      got: "the same port",
    })
  })

  test("2c.10", "startController rejects when its port is in use", { rules: [13] }, async ({ after }) => {
    const { clock, controller, hardware } = await startFixture(after)
    const target = { host: "127.0.0.1", port: hardware.socket.address().port }
    const second = project.startController({ clock, port: controller.port, hardware: target })
    await assertRejects(second, { name: "Error" }, "a second controller on the same port")
    assertEqual(clock.running, 1, "running clock timers (only the first controller's should remain)")
  })

  test(
    "2c.11",
    "presses that arrive while the controller is closing are harmless",
    { rules: [15] },
    async ({ after }) => {
      const { clock, hardware, controller } = await startFixture(after)
      const { port } = controller
      clock.advanceSeconds(500)
      for (let i = 0; i < 20; i++) hardware.send("NS-B", controller.port)
      const closing = controller.close()
      for (let i = 0; i < 20; i++) hardware.send("EW-B", controller.port)

      await awaiting("`controller.close` to resolve, with 500 ticks still in the queue", closing)
      await assertFree(after, port, "500 ticks, then close: the controller's port, as soon as `close` has resolved")

      await turns()
      const before = hardware.datagrams.length
      await turns()
      assertEqual(hardware.datagrams.length, before, "500 ticks, 40 presses while closing: datagrams sent after close")
    },
  )

  test(
    "2c.12",
    "each datagram is sent only when the one before it has left",
    { rules: [13, 14] },
    async ({ after }) => {
      slowDownSends(after)
      const { clock, hardware } = await startFixture(after)
      const scenario =
        "`hardware.send` is slow, and a call that begins before the previous one has finished overtakes it"
      assertEqual(
        withoutRepeats(hardware.datagrams),
        ["NS-R", "EW-G"],
        `${scenario}\nthe datagrams on startup (rule 13)`,
      )

      const expected = ["NS-R", "EW-G", "EW-Y", "EW-R", "NS-G"]
      clock.advanceSeconds(35)
      await until("the datagrams for 35 seconds", () => withoutRepeats(hardware.datagrams).length >= expected.length)
      assertEqual(withoutRepeats(hardware.datagrams), expected, `${scenario}\n35 seconds: the datagrams (rule 14)`)
    },
  )

  test("2c.13", "a press waits for the ticks that came before it", { rules: [15] }, async ({ after }) => {
    slowDownSends(after)
    const { clock, hardware, controller } = await startFixture(after)
    clock.advanceSeconds(220)
    hardware.send("NS-B", controller.port)

    // After two cycles, east-west has been green for 20 seconds, so the press turns it yellow.
    const cycle = ["EW-Y", "EW-R", "NS-G", "NS-Y", "NS-R", "EW-G"]
    const expected = ["NS-R", "EW-G", ...cycle, ...cycle, "EW-Y"]
    const scenario = "220 ticks at once, and then NS-B while their effects are still being sent"
    await until(`the last EW-Y after ${scenario}`, () => withoutRepeats(hardware.datagrams).length >= expected.length)
    assertEqual(withoutRepeats(hardware.datagrams), expected, `${scenario}: the datagrams`)
  })
})
