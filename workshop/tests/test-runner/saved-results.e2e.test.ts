/** Tests reading `.workshop/memory.json`, in which a student's progress is saved. */
import { expect, test } from "vitest"
import { LightClone } from "../helpers/clone.ts"

const clone = new LightClone()
const file = ".workshop/memory.json"

test("saved results in an unknown format are ignored, and the levels that were won are kept", async () => {
  clone.write(file, JSON.stringify({ results: { 1: { passed: true } }, won: ["vote-often"] }))

  await clone.expectFailure("test 4a", "is not written yet")

  const saved = JSON.parse(clone.read(file)) as { results: object; won: string[] }
  expect(Object.keys(saved.results)).toEqual(["4"])
  expect(saved.won).toEqual(["vote-often"])
})
