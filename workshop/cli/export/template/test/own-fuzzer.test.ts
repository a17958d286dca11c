/** Provided: runs the fuzzer in `projects/08-testing`, with its own properties, on the Raft that the servers run. */
import { search } from "#08-testing"
import { expect, test } from "vitest"
import { raft } from "./raft.ts"
import { timeout } from "./test-cluster.ts"

test.for([3, 5])("my own fuzzer finds no violation in a cluster of %i", { timeout }, (servers) => {
  const { found } = search({ raft, servers, seed: 1, schedules: 100 })

  expect(found?.violation, `the violation with seed ${found?.seed}`).toBeUndefined()
})
