import { types } from "node:util"
import { createContext, Script, type RunningScriptOptions } from "node:vm"
import { now, running } from "./calls.ts"
import { fail } from "./failure.ts"
import { cutShort } from "./protocol.ts"
import { perProject, settings } from "./settings.ts"
import { cpuTime, guarded, usedTime } from "./watchdog.ts"

let body: () => unknown
/** Only code in a `Script` can have a timeout. This script has its own global object, which a project cannot change. */
const script = new Script("body()")
const context = createContext({
  get body() {
    return body
  },
})

/**
 * What has timed out so far. One endless loop may be reached by forty checks, so later limits are shorter. A check that
 * reaches such a limit is undecided. Grading never shortens a limit.
 */
export const timeouts = perProject(() => ({ waits: 0, loops: 0, looping: new Set<string>() }))

export function countLateWait(): void {
  if (usedTime() === undefined) timeouts().waits++
}

/**
 * Whether correct code may have been interrupted in this process. If so, the surrounding code may be in an invalid
 * state.
 */
export const interrupted = { ever: false }

/** No rule says how fast most code must be. So if its calls keep returning, it gets this many times the limit. */
const slowness = 5

/** When the body was last started. */
let started = 0

/** After a timeout: whether one call has taken most of the time, as an endless loop does. */
export const isInOneCall = (): boolean => running.calls.length > 0 && now() - running.since > running.since - started

/** Runs `body` and fails the check if it does not return. A function that has looped before gets less time. */
export function bounded<T>(body: () => T, timeFactor = 1): T {
  if (settings().inspect) return body()
  const { computing } = settings().timeLimits
  const { loops, looping } = timeouts()
  const scale = timeFactor * Math.max(1, settings().thoroughness)
  const culprit = (): string => running.calls[0]?.name ?? "the check"
  const short = looping.size === 0 ? computing : Math.min(computing, loops < 3 ? 300 : 100)
  let end = runWithin(body, scale * short)
  const wasCut = short < computing && looping.has(culprit())
  if (!end && short < computing && !wasCut) {
    interrupted.ever = true
    end = runWithin(body, scale * computing) // this function has done nothing wrong so far
  }
  if (!end && !wasCut && !isInOneCall()) {
    interrupted.ever = true
    end = runWithin(body, slowness * scale * computing)
  }
  if (end) return end.value
  if (usedTime() === undefined) {
    timeouts().loops++
    if (isInOneCall() || loops >= 2) looping.add(culprit())
  }
  const [outer, ...inner] = running.calls
  const name = outer ? `\`${outer.name}\`` : "the check"
  const where = inner.length === 0 ? "" : `, last running \`${inner.at(-1)?.name ?? ""}\``
  return fail("hung", `${name} did not return${where}: an infinite loop, or too slow?${wasCut ? cutShort : ""}`)
}

/** The maximum timeout, no matter how busy the machine is, as a multiple of the usual limit. */
const maxStretch = 50

/** Once `body` has used this fraction of the usual limit, it is considered to have timed out. */
const nearly = 0.9

/**
 * Runs `body` for at most `usual` ms of CPU time. Returns null on a timeout. On a busy machine, `body` may run more
 * than once.
 */
export function runWithin<T>(body: () => T, usual: number): { readonly value: T } | null {
  if (usedTime() !== undefined) return runUntil({ breakOnSigint: true }, usual, body) // the parent interrupts it
  for (let time = usual; time <= maxStretch * usual;) {
    const before = cpuTime()
    const end = runUntil({ timeout: Math.min(Math.ceil(time), 2 ** 31 - 1) }, usual, body)
    const computed = cpuTime() - before
    if (end || computed > nearly * usual) return end
    interrupted.ever = true
    time *= Math.min(10, Math.max(2, usual / computed))
  }
  return null
}

/** @returns null if it was stopped by `stop` */
function runUntil<T>(stop: RunningScriptOptions, limit: number, toRun: () => T): { readonly value: T } | null {
  body = toRun
  running.calls = []
  started = now()
  try {
    return { value: guarded(limit, () => script.runInContext(context, { ...stop, displayErrors: false }) as T) }
  } catch (error) {
    if (!isTimeout(error)) throw error
    return null
  }
}

/** The error comes from the script's context, which has its own `Error`. */
function isTimeout(error: unknown): boolean {
  return (
    types.isNativeError(error) &&
    "code" in error &&
    /^ERR_SCRIPT_EXECUTION_(TIMEOUT|INTERRUPTED)$/.test(String(error.code))
  )
}
