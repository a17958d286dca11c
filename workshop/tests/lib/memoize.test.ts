import { expect, test } from "vitest"
import { memoize } from "../../lib/memoize.ts"

test("a full cache forgets its oldest result", () => {
  const computed: string[] = []
  const compute = memoize((key: string) => computed.push(key), 2)

  for (const key of "abbcba") compute(key)
  expect(computed.join("")).toBe("abca")
})
