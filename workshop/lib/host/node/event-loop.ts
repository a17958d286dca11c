/**
 * The event loop of a suite's process: its turns, its uncaught errors, and whether anything is pending in it. If a
 * server and its clients all run in this process and nothing is pending, no reply will ever arrive.
 */
import { Socket } from "node:net"

/** Resources that only react to events from elsewhere, so they do not count as pending. */
const passiveResource = /^(TCPSocketWrap|TCPServerWrap|PipeWrap|PipeServerWrap|UDPWrap|TTYWrap|SignalWrap|MessagePort)$/

// Node does not export the class of its timers, so its prototype has to come from an instance.
const probe = setTimeout(() => undefined, 0)
clearTimeout(probe)
const prototype = Object.getPrototypeOf(probe) as Pick<NodeJS.Timeout, "unref">
const unref: (this: NodeJS.Timeout) => NodeJS.Timeout = Reflect.get(prototype, "unref")

/** Timers that do not keep the process alive. Node does not list them, but they still fire. */
const unlistedTimers = new Set<NodeJS.Timeout>()
prototype.unref = function (this: NodeJS.Timeout) {
  unlistedTimers.add(this)
  return unref.call(this)
}

/**
 * Whether a socket has received bytes since `isIdle` was last called. This counts as activity, because nothing is
 * pending between two requests on a socket, although the code is making progress.
 */
let hasReceived = false
const push: (this: Socket, ...args: Parameters<Socket["push"]>) => boolean = Reflect.get(Socket.prototype, "push")
Socket.prototype.push = function (this: Socket, ...args) {
  hasReceived = true
  return push.apply(this, args)
}

/** Like `setInterval`, but `isIdle` does not count this timer as pending work. */
export function setBackgroundInterval(milliseconds: number, tick: () => void): NodeJS.Timeout {
  return unref.call(setInterval(tick, milliseconds))
}

/** Whether nothing is pending, and no socket has received anything since the last call. */
export function isIdle(): boolean {
  const wasActive = hasReceived
  hasReceived = false
  return !wasActive && isNothingPending()
}

/** Whether there are no pending timers or I/O. */
export function isNothingPending(): boolean {
  for (const timer of unlistedTimers) if (Reflect.get(timer, "_destroyed") === true) unlistedTimers.delete(timer)
  return unlistedTimers.size === 0 && process.getActiveResourcesInfo().every((name) => passiveResource.test(name))
}

/**
 * Calls `resume` in the next turn of the event loop.
 * @returns a function that cancels the call
 */
export function onNextTurn(resume: () => void): () => void {
  const immediate = setImmediate(resume)
  return () => clearImmediate(immediate)
}

/**
 * Calls `report` with each exception and rejection that nothing has caught.
 * @returns a function that stops listening
 */
export function onUncaught(report: (thrown: unknown) => void): () => void {
  process.on("uncaughtException", report)
  process.on("unhandledRejection", report)
  return () => {
    process.off("uncaughtException", report)
    process.off("unhandledRejection", report)
  }
}
