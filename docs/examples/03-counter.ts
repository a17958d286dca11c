import { compose, type Feature } from "#03-planning"

const counter: Feature<{ n: number; tens: number }, { type: "add"; by: number }, string> = {
  name: "counter",
  guards: { odd: (_, e) => ("by" in e && Number(e.by) % 2 ? { stop: true, effects: ["refused"] } : undefined) },
  handlers: { add: (s, { by }) => ({ set: { n: s.n + by } }) },
  rules: { carry: (s) => (s.n >= 10 ? { set: { n: s.n - 10, tens: s.tens + 1 }, effects: ["carry"] } : undefined) },
}
const step = compose(counter)
console.log(step({ n: 4, tens: 0 }, { type: "add", by: 18 }))
console.log(step({ n: 4, tens: 0 }, { type: "add", by: 7 }).because)
