/** Lets a test count how often the project tries to open a TCP connection. */
import { Socket } from "node:net"
import { inspect } from "node:util"

/** Called with the address of every connection attempt, including failed ones. */
const listeners = new Set<(address: string) => void>()

// All connections go through `Socket`. It is patched before a project is loaded, since the grader's sandbox freezes it.
const connect: unknown = Reflect.get(Socket.prototype, "connect")
if (typeof connect !== "function") throw new Error("Socket.prototype.connect is not a function")

Reflect.set(Socket.prototype, "connect", function (this: Socket, ...args: readonly unknown[]): unknown {
  for (const listener of listeners) listener(inspect(args))
  return Reflect.apply(connect, this, args)
})

/** Counts the project's attempts to connect to a port on this machine. */
export function countConnections(after: (cleanup: () => unknown) => void, port: number): { readonly count: number } {
  const attempts = { count: 0 }
  const listener = (address: string) => {
    if (new RegExp(`\\b${port}\\b`).test(address)) attempts.count++
  }

  listeners.add(listener)
  after(() => listeners.delete(listener))
  return attempts
}
