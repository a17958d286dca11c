import { initialNode } from "#03-planning"
import { step } from "#07-leader-election"
import { exhaust, search } from "#08-testing"

const raft = { initialNode, step }

const { schedules, actions, found, never } = search({ raft, servers: 3, seed: 1, schedules: 500 })
console.log(schedules, actions, found, never)

const bounds = { servers: 2, terms: 2, entries: 1, messages: 2, crashes: 0 }
const { states, depth, complete } = exhaust({ raft, bounds })
console.log(states, depth, complete)
