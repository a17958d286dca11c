import { initialNode, isQuorum } from "#03-planning"

const oldList = ["n1", "n2", "n3"]
const newList = ["n1", "n2", "n3", "n4", "n5"]

const wins = (candidate: string, list: string[], votes: string[]): boolean =>
  isQuorum(initialNode(candidate, list), (id) => votes.includes(id))

console.log("n1, with the old list, wins:", wins("n1", oldList, ["n1", "n2"]))
console.log("n3, with the new list, wins:", wins("n3", newList, ["n3", "n4", "n5"]))
