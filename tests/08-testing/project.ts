import * as z from "zod"
import { fail, returns, subject, deepFreeze, settings, show } from "#suite"
import type { Action, Always, Moment, Project, Sometimes } from "../../projects/08-testing/contract.ts"
import { exported } from "../../workshop/suite/load-project.ts"
import { intercept } from "../raft/intercept.ts"
import { entry, id, natural } from "../raft/shapes.ts"

const node = z.looseObject({ id, currentTerm: natural })
const message = z.looseObject({ type: z.string(), from: id, to: id })

const history = z.object({
  leaders: z.record(z.string(), id),
  committed: z.array(entry.extend({ by: natural })),
  applied: z.array(entry),
})
const world = z.object({ nodes: z.array(node), inFlight: z.array(message), history })
const moment = z.object({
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
const never = z.array(z.string())

const unwrapped = subject<Project>({
  emptyHistory: history,
  remember: returns(history),
  properties: z.array(property),
  inspect: returns(violation.nullable()),
  restart: returns(node),
  begin: returns(world),
  act: returns(z.object({ world, moment: moment.nullable() }).nullable()),
  replay: returns(z.object({ world, violation: violation.nullable(), schedule })),
  search: returns(
    z.object({ schedules: natural, actions: natural, found: found.extend({ seed: natural }).nullable(), never }),
  ),
  shrink: returns(schedule),
  explain: returns(z.string()),
  exhaust: returns(
    z.object({ states: natural, depth: natural, complete: z.boolean(), found: found.nullable(), never }),
  ),
  checks: z.array(z.object({ name: z.string(), run: z.function() })),
})

/**
 * Returns a copy of `part` whose functions stop working when the check ends, so that a project cannot reuse them in the
 * next check.
 */
export function revocable<T>(part: T, to = exported()): T {
  if (typeof part === "function") {
    return function (this: unknown, ...args: unknown[]): unknown {
      return exported() === to
        ? Reflect.apply(part, this, args)
        : fail("broken", "your code kept one of the suite's functions")
    } as T
  }
  if (typeof part !== "object" || part === null) return part
  if (Array.isArray(part)) {
    return (part.some((each) => revocable(each, to) !== each) ? part.map((each) => revocable(each, to)) : part) as T
  }
  const all = Object.entries(part).map(([key, value]: [string, unknown]) => [key, value, revocable(value, to)] as const)
  const isData = Object.getPrototypeOf(part) !== Object.prototype || all.every(([, value, other]) => value === other)
  return isData ? part : (Object.freeze(Object.fromEntries(all.map(([key, , other]) => [key, other]))) as T)
}

export const project: Project = intercept(unwrapped, (call, args) =>
  call(...(settings().untrusted ? args.map((arg) => revocable(arg)) : args)),
)

/** The student's `always` property with the given name. */
export function always(name: string): Always {
  const property = project.properties.find((each) => each.name === name)
  if (property?.kind === "always") return property
  return fail("broken", `\`properties\` has no property of kind "always" named "${name}"`)
}

export function sometimes(name: string): Sometimes {
  const property = project.properties.find((each) => each.name === name)
  if (property?.kind === "sometimes") return property
  return fail("broken", `\`properties\` has no property of kind "sometimes" named "${name}"`)
}

/**
 * Applies one of the student's properties to a moment.
 * @returns what is wrong, or null
 */
export function says(name: string, moment: Moment): string | null {
  const answer: unknown = always(name).broken(deepFreeze(moment))
  if (answer === null || (typeof answer === "string" && answer !== "")) return answer
  return fail("shape", `\`broken\` of "${name}" returned ${show(answer)}, but it must return null or a sentence`)
}

/** Whether `text` contains `word` as a whole word or number, not just as part of a longer one. */
export function isIn(word: string, text: string): boolean {
  return /^\d+$/.test(word)
    ? new RegExp(`(?<!\\d)${word}(?!\\d)`).test(text)
    : new RegExp(`(?<![\\w-])${word}(?![\\w-])`).test(text)
}

/** The server that an action affects. */
export function concerned(taken: Action): string {
  return "server" in taken ? taken.server : taken.message.to
}
