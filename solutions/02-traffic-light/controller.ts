import { AsyncQueue } from "#01-kv-server"
import type {
  Controller,
  ControllerOptions,
  CrossingEvent,
  Direction,
  SetLight,
} from "../../projects/02-traffic-light/contract.ts"
import { openHardware } from "../../projects/02-traffic-light/given/hardware.ts"
import { initial, lights, step } from "./crossing.ts"

const directions: readonly Direction[] = ["NS", "EW"]

/**
 * Step 4, rules 13 to 15.
 * The clock and the network only push events; a single loop handles them one at a time and executes the effects.
 */
export async function startController(options: ControllerOptions): Promise<Controller> {
  const queue = new AsyncQueue<CrossingEvent>()
  const hardware = await openHardware(options, (direction) => {
    queue.push({ type: "button", direction })
  })

  const run = async (): Promise<void> => {
    let state = initial
    for (const effect of allLights()) await hardware.send(effect)
    for await (const event of queue) {
      const stepped = step(state, event)
      state = stepped.state
      for (const effect of stepped.effects) await hardware.send(effect)
    }
  }

  const running = run()
  const stopClock = options.clock.every(1000, () => {
    queue.push({ type: "tick" })
  })

  return {
    port: hardware.port,
    close: async () => {
      stopClock()
      await hardware.close()
      queue.close() // only now, when nothing can push any more
      await running
    },
  }
}

/** Step 4, rule 13. Returns the effects that set the lights to their initial colours, starting with the red light. */
function allLights(): readonly SetLight[] {
  const shown = lights(initial)
  const all = directions.map((direction): SetLight => ({ type: "set", direction, colour: shown[direction] }))
  return all.toSorted((a, b) => Number(b.colour === "red") - Number(a.colour === "red"))
}
