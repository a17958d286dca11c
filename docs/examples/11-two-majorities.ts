import { initialNode, isQuorum } from "#03-planning"

const three = ["n1", "n2", "n3"]
const five = ["n1", "n2", "n3", "n4", "n5"]
const wins = (candidate: string, list: string[], votes: string[]): boolean =>
  isQuorum(initialNode(candidate, list), (id) => votes.includes(id))

console.log("n1, with the old list, wins:", wins("n1", three, ["n1", "n2"]))
console.log("n3, with the new list, wins:", wins("n3", five, ["n3", "n4", "n5"]))
