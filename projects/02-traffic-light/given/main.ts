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

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))

/** Reads the command line. Exits after `--help`, and with 2 if the line is wrong. */
function readOptions() {
  try {
    const { values } = parseArgs({
      options: {
        hardware: { type: "string", default: "127.0.0.1:20000" },
        port: { type: "string", default: "20001" },
        speed: { type: "string", default: "1" },
        help: { type: "boolean", short: "h" },
      },
    })
    if (values.help) {
      console.log(usage)
      process.exit(0)
    }

    const [host = "", hardwarePort = ""] = values.hardware.split(":")
    const hardware = { host, port: toPort("--hardware", hardwarePort) }
    const speed = Number(values.speed)
    if (!(speed > 0 && speed <= 1000)) {
      throw new Error(`--speed ${values.speed}: expected a number greater than 0 and at most 1000`)
    }

    return { port: toPort("--port", values.port), hardware, speed }
  } catch (error) {
    console.error(`${messageOf(error)}\n${usage}`)
    return process.exit(2)
  }
}

try {
  const { port, hardware, speed } = readOptions()
  const controller = await startController({ clock: realClock(speed), port, hardware })

  console.log(`the controller is listening on UDP port ${String(controller.port)}; press Ctrl-C to stop`)
  process.once("SIGINT", () => void controller.close())
} catch (error) {
  console.error(messageOf(error))
  process.exitCode = 1
}
