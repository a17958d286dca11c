/**
 * What a test gets when it imports `node:assert`. It is Node's own, except that `throws` and `rejects` look at the
 * error that the code under test threw. Node's would see our wrapper's error, and would pass for code that is not
 * written.
 */
import assert from "node:assert"
import { assertRejects, assertThrows } from "./assert.ts"

type Expectation = [error: assert.AssertPredicate, message?: string]

function throws(call: () => unknown, ...expectation: Expectation): void {
  compare(assertThrows(call, {}, "a call that must throw"), expectation)
}

async function rejects(call: Promise<unknown> | (() => Promise<unknown>), ...expectation: Expectation): Promise<void> {
  const promise = typeof call === "function" ? call() : call
  compare(await assertRejects(promise, {}, "a call that must reject"), expectation)
}

function compare(error: Error, expectation: Expectation): void {
  const throwAgain = (): never => {
    throw error
  }
  assert.throws(throwAgain, ...expectation)
}

/** Without a message, Node would read and parse the suite's bundle in order to quote the call. */
function ok(value: unknown, message = "an assertion's condition is false"): void {
  assert.ok(value, message)
}

export const strictAssert: object = Object.assign(ok.bind(undefined), assert.strict, { ok, throws, rejects })
export const legacyAssert: object = Object.assign(ok.bind(undefined), assert, { ok, throws, rejects })
for (const each of [strictAssert, legacyAssert]) Object.assign(each, { strict: strictAssert })
