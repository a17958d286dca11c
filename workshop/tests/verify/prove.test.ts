import { expect, test } from "vitest"
import { reference } from "../../run/code-source.ts"
import type { CheckOutcome } from "../../run/outcome.ts"
import { hunt } from "../../verify/prove.ts"
import { usualOptions } from "../../suite/protocol.ts"

test.each([
  ["idle", false, "late"],
  ["busy", true, undefined],
])("%s machine: a planted bug's timeout is compared with the reference", async (_, isBusy, kind) => {
  const bug = { ...reference, edits: {} }
  const check = { id: "1a.1", title: "", group: "", rules: [1], ...usualOptions }

  const [found] = await hunt(
    (source, more): Promise<readonly CheckOutcome[]> => {
      const isLate = more?.config?.timeLimits === undefined && (isBusy || source === bug)
      return Promise.resolve([{ ...check, failure: isLate ? { kind: "late", summary: "" } : undefined }])
    },
    bug,
    {},
  )

  expect(found?.failure?.kind).toBe(kind)
})
