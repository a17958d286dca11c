/** Provided: runs your controller with a real clock. */
import { startController } from "#02-traffic-light"
import { parseArgs } from "node:util"
import { realClock } from "./clock.ts"

const usage = "usage: npx workshop run 2 [--hardware 127.0.0.1:20000] [--port 20001] [--speed 1]"

function toPort(option: string, text: string): number {
  const port = Number(text)
  if (!/^\d+$/.test(text) || port > 65_535) throw new Error(`${option} ${text}: expected a port between 0 and 65535`)
  return port
}

try {
  const { values } = parseArgs({
    options: {
      hardware: { type: "string", default: "127.0.0.1:20000" },
      port: { type: "string", default: "20001" },
      speed: { type: "string", default: "1" },
    },
  })

  const [host = "", hardwarePort = ""] = values.hardware.split(":")
  const hardware = { host, port: toPort("--hardware", hardwarePort) }
  const speed = Number(values.speed)
  if (!(speed > 0 && speed <= 1000)) {
    throw new Error(`--speed ${values.speed}: expected a number greater than 0 and at most 1000`)
  }

  const clock = realClock(speed)

  const controller = await startController({
    clock,
    port: toPort("--port", values.port),
    hardware,
  })
  console.log(`the controller is listening on UDP port ${String(controller.port)}; press Ctrl-C to stop`)
  process.once("SIGINT", () => void controller.close())
} catch (error) {
  console.error(`${error instanceof Error ? error.message : String(error)}\n${usage}`)
  process.exitCode = 1
}
