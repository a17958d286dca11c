import {
  compose,
  initialNode,
  isMessage,
  isQuorum,
  others,
  type Envelope,
  type Feature,
  type RaftNode,
  type Step,
} from "#03-planning"

type State = RaftNode & { present: string[]; isOpen: boolean }
type Message = (Envelope & { type: "Who" }) | (Envelope & { type: "Me" })
type Event = Message | { type: "call" }
interface Effect {
  type: "send"
  message: Message
}

function send({ id, currentTerm }: State, type: Message["type"], to: string): Effect {
  return { type: "send", message: { type, from: id, to, term: currentTerm } }
}

const rollCall: Feature<State, Event, Effect> = {
  name: "rollCall",
  guards: {
    stranger: (node, event) => (isMessage(event) && !node.voters.includes(event.from) ? { stop: true } : undefined),
  },
  handlers: {
    call: (node) => ({ set: { present: [node.id] }, effects: others(node).map((to) => send(node, "Who", to)) }),
    Who: (node, { from }) => ({ effects: [send(node, "Me", from)] }),
    Me: (node, { from }) => ({ set: { present: [...node.present, from] } }),
  },
  rules: {
    open: (node) =>
      !node.isOpen && isQuorum(node, (server) => node.present.includes(server)) ? { set: { isOpen: true } } : undefined,
  },
}

const step: Step<State, Event, Effect> = compose(rollCall)
const n1 = { ...initialNode("n1", ["n1", "n2", "n3"]), present: [], isOpen: false }

const called = step(n1, { type: "call" })
for (const { message } of called.effects) console.log(message.type, "to", message.to)

for (const from of ["n9", "n2"]) {
  const { state, because } = step(called.state, { type: "Me", from, to: "n1", term: 0 })
  console.log(from, "answers:", state.isOpen, because.join(" "))
}
