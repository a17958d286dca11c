import { compose } from "../../projects/03-planning/given/kernel.ts"

const step = compose<{ n: number; tens: number }, string, [{ type: "add"; by: number }]>({
  name: "counter",
  guards: { odd: (_, e) => ("by" in e && Number(e.by) % 2 ? { stop: true, effects: ["refused"] } : undefined) },
  handlers: { add: (s, { by }) => ({ set: { n: s.n + by } }) },
  rules: { carry: (s) => (s.n >= 10 ? { set: { n: s.n - 10, tens: s.tens + 1 }, effects: ["carry"] } : undefined) },
})
console.log(step({ n: 4, tens: 0 }, { type: "add", by: 18 }))
console.log(step({ n: 4, tens: 0 }, { type: "add", by: 7 }).because)
