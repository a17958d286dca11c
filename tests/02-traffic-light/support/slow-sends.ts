/**
 * Makes sending a datagram take time. On a single machine, datagrams leave at once and in order, so a controller that
 * does not wait for `send` would otherwise look just like one that does.
 */
import { Socket } from "node:dgram"
import { subscribe, unsubscribe } from "node:diagnostics_channel"
import * as z from "zod"
import type { After } from "#suite"

/** What Node publishes on the channel `udp.socket` for each new socket. */
const announcement = z.object({ socket: z.instanceof(Socket) })

/**
 * Slows down the UDP sockets that are created from now until the test ends. A datagram leaves in the next turn of the
 * event loop, and those that a socket is sending at the same time leave in reverse order.
 */
export function slowDownSends(after: After): void {
  const onSocket = (message: unknown): void => {
    slowDown(announcement.parse(message).socket)
  }
  subscribe("udp.socket", onSocket)
  after(() => unsubscribe("udp.socket", onSocket))
}

function slowDown(socket: Socket): void {
  const send = socket.send.bind(socket)
  const waiting: (readonly unknown[])[] = []
  socket.on("close", () => waiting.splice(0))

  const sendNewest = (): void => {
    const args = waiting.pop()
    if (args) Reflect.apply(send, socket, args)
  }

  socket.send = (...args: readonly unknown[]): void => {
    waiting.push(args)
    setImmediate(sendNewest)
  }
}
