/** The command `workshop light`, which simulates the lamps and buttons that project 2's controller drives. */
import { createSocket } from "node:dgram"
import { once } from "node:events"
import { UsageError } from "../../../lib/usage-error.ts"
import { handleKeys } from "../../../lib/text/keys.ts"
import { print } from "../../../lib/text/output.ts"
import { bold, dim, green, red, yellow } from "../../../lib/text/style.ts"

type Lamp = "G" | "Y" | "R" | "off"

interface Lights {
  readonly NS: Lamp
  readonly EW: Lamp
}

export const switchedOff: Lights = { NS: "off", EW: "off" }

/** Applies a datagram such as `NS-G`. Returns `undefined` for any other text. */
export function setLamp(lights: Lights, datagram: string): Lights | undefined {
  const [, direction, lamp] = /^(NS|EW)-([GYR])$/.exec(datagram) ?? []
  return direction === undefined ? undefined : { ...lights, [direction]: lamp }
}

/** Whether neither direction is red. */
export function isUnsafe({ NS, EW }: Lights): boolean {
  const moving = (lamp: Lamp) => lamp === "G" || lamp === "Y"
  return moving(NS) && moving(EW)
}

/**
 * `workshop light`: shows two traffic lights in the terminal, controlled by UDP datagrams. Runs until `q` or Ctrl-C.
 */
export async function light(options: { readonly port: number; readonly controller: string }): Promise<void> {
  const { port } = options
  const controller = parseController(options.controller)

  const socket = createSocket("udp4")
  socket.bind(port, "127.0.0.1")
  await once(socket, "listening").catch(() => {
    throw new UsageError(`--port ${port}: the port is in use; is another light running?`)
  })

  print(`lights on UDP port ${socket.address().port}; button presses go to ${options.controller}`)
  if (process.stdin.isTTY) print(dim("press n for the north-south button, e for the east-west button, or q to quit"))

  let lights = switchedOff
  const press = (datagram: string): void => {
    socket.send(datagram, controller.port, controller.host)
    print(`pressed ${datagram.slice(0, 2)}`)
  }

  socket.on("message", (data) => {
    const datagram = data.toString("latin1")
    const changed = setLamp(lights, datagram)
    // A controller may repeat the colours with every tick.
    if (changed?.NS === lights.NS && changed.EW === lights.EW) return

    if (changed) {
      lights = changed
      print(describeLights(lights))
    } else if (/^(NS|EW)-B$/.test(datagram)) {
      press(datagram)
    } else {
      print(`invalid datagram ${JSON.stringify(datagram.slice(0, 40))}: expected NS- or EW-, then G, Y, R or B`)
    }
  })

  if (!process.stdin.isTTY) return // without a terminal, this runs until it is killed
  await handleKeys((key) => {
    if (key === "n" || key === "e") press(key === "n" ? "NS-B" : "EW-B")
  })
  socket.close()
}

function parseController(address: string): { readonly host: string; readonly port: number } {
  const [, host = "", digits] = /^([^:]+):(\d+)$/.exec(address) ?? []
  const port = Number(digits)
  if (port > 0 && port < 65_536) return { host, port }

  throw new UsageError(`--controller ${address}: expected HOST:PORT, such as 127.0.0.1:20001`)
}

/** `NS ● green   EW ● red` */
function describeLights(lights: Lights): string {
  const lamps = { G: green("● green"), Y: yellow("● yellow"), R: red("● red"), off: "○ dark" }
  const text = `NS ${lamps[lights.NS]}   EW ${lamps[lights.EW]}`
  return isUnsafe(lights) ? `${text}   ${red(bold("DANGER: neither direction is red"))}` : text
}
