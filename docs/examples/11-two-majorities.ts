import { initialNode, isQuorum } from "#03-planning"

const oldVoters = ["n1", "n2", "n3"]
const newVoters = ["n1", "n2", "n3", "n4", "n5"]

const wins = (candidate: string, voters: string[], votes: string[]): boolean =>
  isQuorum(initialNode(candidate, voters), (id) => votes.includes(id))

console.log("n1, with the old configuration, wins:", wins("n1", oldVoters, ["n1", "n2"]))
console.log("n3, with the new configuration, wins:", wins("n3", newVoters, ["n3", "n4", "n5"]))
