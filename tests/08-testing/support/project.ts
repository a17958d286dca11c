/**
 * The tests call project 8 through the wrapper below, which checks the type of every result.
 * This file also has helpers for the student's properties.
 */
import * as z from "zod"
import { fail, recordCall, returns, subject, deepFreeze, settings, show } from "#suite"
import type { Action, Always, Transition, Project, Sometimes } from "../../../projects/08-testing/contract.ts"
import { loadedExports } from "../../../workshop/test-runner/suite/load-project.ts"
import { intercept } from "../../support/intercept.ts"
import { entry, id, natural } from "../../support/shapes.ts"

const node = z.looseObject({ id, currentTerm: natural })
const message = z.looseObject({ type: z.string(), from: id, to: id })

const history = z.object({
  leaders: z.record(z.string(), id),
  committed: z.array(entry.extend({ by: natural })),
  applied: z.array(entry),
})

const world = z.object({ nodes: z.array(node), inFlight: z.array(message), history })

const transition = z.object({
  before: node,
  after: node,
  effects: z.array(z.looseObject({ type: z.string() })),
  nodes: z.array(node),
  history,
})

const action = z.discriminatedUnion("type", [
  z.object({ type: z.literal(["timeout", "heartbeat", "crash"]), server: id }),
  z.object({ type: z.literal("propose"), server: id, command: z.json() }),
  z.object({ type: z.literal(["deliver", "duplicate", "drop"]), message }),
])

const schedule = z.object({ servers: natural, actions: z.array(action) })
const violation = z.object({ property: z.string(), what: z.string() })
const found = z.object({ schedule, violation })

const property = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("always"), name: z.string(), broken: z.function() }),
  z.object({ kind: z.literal("sometimes"), name: z.string(), happens: z.function() }),
])

/** The names of the `sometimes` properties that never came true. */
const never = z.array(z.string())

const unwrapped = subject<Project>({
  emptyHistory: history,
  remember: returns(history),
  properties: z.array(property),
  inspect: returns(violation.nullable()),
  restart: returns(node),
  begin: returns(world),
  act: returns(z.object({ world, transition: transition.nullable() }).nullable()),
  replay: returns(z.object({ world, violation: violation.nullable(), schedule })),
  search: returns(
    z.object({ schedules: natural, actions: natural, found: found.extend({ seed: natural }).nullable(), never }),
  ),
  shrink: returns(schedule),
  explain: returns(z.string()),
  exhaust: returns(
    z.object({ states: natural, depth: natural, complete: z.boolean(), found: found.nullable(), never }),
  ),
  tests: z.array(z.object({ name: z.string(), run: z.function() })),
})

/**
 * Returns a copy of `value` whose functions stop working once the project is loaded again. The suite reloads the
 * project between Rafts, so this keeps a student's code from saving one Raft to compare with the next. A value that
 * contains no functions is returned as it is.
 */
export function revocable<T>(value: T, owner = loadedExports()): T {
  if (typeof value === "function") {
    return function (this: unknown, ...args: unknown[]): unknown {
      if (loadedExports() !== owner) fail("wrong-result", "your code kept one of the suite's functions")
      return Reflect.apply(value, this, args)
    } as T
  }
  if (typeof value !== "object" || value === null) return value

  if (Array.isArray(value)) {
    const items = value.map((item) => revocable(item, owner))
    const hasFunctions = items.some((item, i) => item !== value[i])
    return hasFunctions ? (items as T) : value
  }

  const isPlainObject = Object.getPrototypeOf(value) === Object.prototype
  if (!isPlainObject) return value

  const originals: readonly unknown[] = Object.values(value)
  const fields = Object.keys(value).map((key, i) => [key, revocable(originals[i], owner)] as const)
  const hasFunctions = fields.some(([, field], i) => field !== originals[i])
  return hasFunctions ? (Object.freeze(Object.fromEntries(fields)) as T) : value
}

/** The project under test. Untrusted code gets the suite's functions only in `revocable` form. */
export const project: Project = intercept(unwrapped, (call, args) => {
  const guarded = settings().untrusted ? args.map((arg) => revocable(arg)) : args
  return call(...guarded)
})

/** The student's `always` property with the given name. */
export function alwaysProperty(name: string): Always {
  const property = project.properties.find((listed) => listed.name === name)
  recordCall(name)
  if (property?.kind === "always") return property
  return fail("wrong-result", `\`properties\` has no property of kind "always" named "${name}"`)
}

export function sometimesProperty(name: string): Sometimes {
  const property = project.properties.find((listed) => listed.name === name)
  recordCall(name)
  if (property?.kind === "sometimes") return property
  return fail("wrong-result", `\`properties\` has no property of kind "sometimes" named "${name}"`)
}

/**
 * Applies one of the student's properties to a transition.
 * @returns what is wrong, or null
 */
export function violationOf(name: string, transition: Transition): string | null {
  const returnValue: unknown = alwaysProperty(name).broken(deepFreeze(transition))
  if (returnValue === null || (typeof returnValue === "string" && returnValue !== "")) return returnValue
  return fail(
    "type-mismatch",
    `\`broken\` of "${name}" returned ${show(returnValue)}, but it must return null or a sentence`,
  )
}

/** Whether `text` contains `word` as a whole word or number, not just as part of a longer one. */
export function occursAsWord(word: string, text: string): boolean {
  const isNumber = /^\d+$/.test(word)
  const continuation = isNumber ? "\\d" : "[\\w-]"
  return new RegExp(`(?<!${continuation})${word}(?!${continuation})`).test(text)
}

/** The server that an action affects. */
export function affectedServer(taken: Action): string {
  return "server" in taken ? taken.server : taken.message.to
}
