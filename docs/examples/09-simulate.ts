import { initialNode } from "#03-planning"
import { step } from "#07-leader-election"
import { properties } from "#08-testing"
import { simulate } from "#09-simulation"

const termsWithLeader = new Set()
const onTrace = (line: string) => {
  const { at, type, begins, fault, server, node } = JSON.parse(line)
  if (type === "fault") console.log(`${Math.round(at)} ms: ${fault.kind} ${begins ? "begins" : "ends"}`)

  if (type !== "step" || node.role !== "leader" || termsWithLeader.has(node.term)) return
  termsWithLeader.add(node.term)
  console.log(`${Math.round(at)} ms: ${server} leads term ${node.term}`)
}

const faults = [
  { kind: "crash", server: "n1", at: 4_000, for: 3_000 },
  { kind: "partition", inside: ["n2"], at: 8_000, for: 2_000 },
] as const

// The other invariants read whole logs after every step, which can take very long in a run of this length.
const electionSafety = properties.filter(({ name }) => name === "Election Safety")

const node = { initialNode, step }
const { statistics, violation } = simulate({
  seed: 6,
  servers: 3,
  duration: 20_000,
  node,
  faults,
  properties: electionSafety,
  onTrace,
})
const { elections, operations } = statistics
console.log(`periods without a leader: ${elections.map(Math.round).join(", ")} ms`)
console.log(`requests: ${operations.answered} answered, ${operations.gaveUp} given up`)
console.log(`violation: ${violation?.what ?? "none"}`)
