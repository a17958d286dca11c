/**
 * Stops infinite loops. A web worker cannot interrupt its own code, and terminating the worker would lose the loop's
 * line and the arguments of the call. So each loop counts its iterations, and throws an error when there are too many.
 *
 * A count is the same on every device, so exceeding it is a failure. Some infinite loops never get that far, because
 * each iteration is slower than the last. The clock stops those, but since the clock could also stop correct code on a
 * slow device, their result is undecided.
 */
import { parse, type AnyNode } from "acorn"
import { childrenOf, isLoop } from "../../syntax-tree.ts"
import { StoppedLoop } from "../stopped-loop.ts"

const limits = {
  /** The longest log in any test has 150,000 entries. */
  iterations: 1_000_000,
  /** A test may repeat a failed call hundreds of times to shrink its example, and those examples are small. */
  iterationsAfterStop: 10_000,
  milliseconds: 3_000,
}

const iterationsPerCheck = 256
const checkName = "workshopCheckLoop"

/** The code that goes before a loop, and at the start of its body. */
const counter = "let workshopCount = 0, workshopSince;"
const guard = `if (++workshopCount % ${iterationsPerCheck} === 0) workshopSince = ${checkName}(workshopCount, workshopSince);`

let stopped: StoppedLoop | undefined

/** The first loop that has been stopped since `forgetStoppedLoop`, even if some code has caught its error. */
export const stoppedLoop = (): Error | undefined => stopped

export function forgetStoppedLoop(): void {
  stopped = undefined
}

let stoppedByClock: StoppedLoop | undefined

/** Returns the error of a loop that the clock has stopped since the last call, if there is one. */
export function takeStopByClock(): Error | undefined {
  const error = stoppedByClock
  stoppedByClock = undefined
  return error
}

/**
 * @param since  when this function first saw this run of the loop
 * @returns the value of `since` for the next check
 */
function checkLoop(iterations: number, since = performance.now()): number {
  const isEndless = iterations > (stopped ? limits.iterationsAfterStop : limits.iterations)
  const isSlow = performance.now() - since > limits.milliseconds
  if (!isEndless && !isSlow) return since

  const error = new StoppedLoop({ isCertain: isEndless && (stopped?.isCertain ?? true) })
  stopped ??= error
  if (!error.isCertain) stoppedByClock ??= error
  throw error
}

/** Returns the code with a guard in each loop. Every line keeps its number. */
export function withLoopGuards(code: string): string {
  Reflect.set(globalThis, checkName, checkLoop)

  let guarded = ""
  let copied = 0
  const insert = (at: number, text: string): void => {
    guarded += code.slice(copied, at) + text
    copied = at
  }

  const visit = (node: AnyNode, parent: AnyNode | undefined): void => {
    // The counter is declared in a block around the loop. A label must stay directly before its loop.
    const needsCounter = isLoop(withoutLabels(node)) && parent?.type !== "LabeledStatement"
    const isLoopBody = parent !== undefined && isLoop(parent) && parent.body === node

    if (isLoopBody) insert(node.start, `{${guard}`)
    if (needsCounter) insert(node.start, `{${counter}`)

    for (const child of childrenOf(node).toSorted((a, b) => a.start - b.start)) visit(child, node)

    if (needsCounter) insert(node.end, "}")
    if (isLoopBody) insert(node.end, "}")
  }

  visit(parse(code, { ecmaVersion: "latest", sourceType: "module" }), undefined)
  return guarded + code.slice(copied)
}

const withoutLabels = (node: AnyNode): AnyNode => (node.type === "LabeledStatement" ? withoutLabels(node.body) : node)
