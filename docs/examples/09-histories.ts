import { checkLinearizable, type Operation } from "../../workshop/raft/linearizability/index.ts"

const write = (value: string, invoked: number, returned: number): Operation => {
  return { type: "write", client: "ann", key: "x", value, invoked, returned }
}

const read = (result: string, invoked: number, returned: number): Operation => {
  return { type: "read", client: "ben", key: "x", result, invoked, returned }
}

const histories = {
  A: [write("2", 2, 4), read("1", 6, 8)],
  B: [write("2", 2, 9), read("1", 6, 8)],
  C: [write("2", 2, 10), read("2", 3, 5), read("1", 6, 8)],
}

for (const [name, history] of Object.entries(histories)) {
  const { linearizable } = checkLinearizable([write("1", 0, 1), ...history])
  console.log(name, linearizable ? "is linearizable" : "is not linearizable")
}
