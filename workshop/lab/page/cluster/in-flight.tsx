/** The list of the messages in flight, from which the reader can deliver, lose or duplicate any. */
import type { Message } from "../../../../projects/03-planning/contract.ts"
import { isPossible } from "../../../raft/program/program-node.ts"
import { toMessageAction, type MessageAction } from "../../../raft/scenes/scene-action.ts"
import { messageName } from "../../../raft/scenes/scene.ts"
import { closePanel, Panel } from "../../../web/page/panel.tsx"
import { deliverableMessages } from "../../free-play/scheduler.ts"
import type { LabProps } from "../lab-session.ts"
import { toShown } from "./rows.ts"

/** A long random run leaves hundreds of messages in flight. */
const maxListed = 60

export function InFlight(props: LabProps) {
  const { view, session } = props
  const messages = deliverableMessages(view.now).toReversed()
  const pause = () => view.playback === "playing" && session.pause()

  return (
    <div class="in-flight-list" onClickCapture={pause}>
      <Panel name="Messages in flight" label={`${messages.length} in flight`}>
        <h2>In flight after step {view.at}</h2>
        {messages.length === 0 && <p class="soft">No message is in flight.</p>}
        <ul>
          {messages.slice(0, maxListed).map((message, position) => (
            <MessageItem {...props} key={position} message={message} />
          ))}
        </ul>
        {messages.length > maxListed && <p class="soft">{messages.length - maxListed} older ones are not listed.</p>}
      </Panel>
    </div>
  )
}

function MessageItem({ view: { now }, session, message }: LabProps & { readonly message: Message }) {
  const { from, to, term } = message
  const name = `${messageName(message)} from ${from} to ${to}`
  const [words] = toShown(message).words

  const button = (type: MessageAction["type"], label: string, title: string) => (
    <button
      aria-label={`${label}: ${name}`}
      title={title}
      onClick={() => {
        closePanel()
        void session.act(toMessageAction(type, message, now))
      }}
    >
      {label}
    </button>
  )

  return (
    <li>
      <p>
        <b>{words}</b>
        <small>
          {name}, term {term}
        </small>
      </p>
      {button("deliver", "Deliver", `It reaches ${to}.`)}
      {button("drop", "Lose", "It never arrives.")}
      {isPossible({ type: "duplicate", message }, now.nodes) &&
        button("duplicate", "Twice", "It arrives, and a copy stays in flight.")}
    </li>
  )
}
