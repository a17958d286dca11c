import { initialNode } from "#03-planning"
import { lead, step } from "#05-log-replication"

const node = { ...initialNode("n1", ["n1", "n2"]), currentTerm: 1 }
const leader = { ...node, ...lead(node).set }

const { effects } = step(leader, { type: "propose", command: "set x 1" })
console.log(effects.map((effect) => effect.type).join(" "))
