/** The dialog that a click on a server opens: all of its fields, and everything that can happen to it. */
import { useLayoutEffect, useRef } from "preact/hooks"
import type { RaftNode } from "../../../../projects/03-planning/contract.ts"
import { choiceCommand, isPossible, isProgramNode } from "../../../raft/program/program-node.ts"
import { hasProject11 } from "../../../raft/requests/reads.ts"
import type { ClusterState } from "../../../raft/scenes/replay.ts"
import type { SceneAction, ServerAction } from "../../../raft/scenes/scene-action.ts"
import { fieldsOf } from "../../trace/explanation.ts"
import type { LabProps } from "../lab-session.ts"

interface Offer {
  readonly label: string
  readonly action: SceneAction
}

interface ServerMenuProps extends LabProps {
  /** `null` while the dialog is closed. */
  readonly id: string | null
  readonly onClose: () => void
}

export function ServerMenu({ view, session, id, onClose }: ServerMenuProps) {
  const dialog = useRef<HTMLDialogElement>(null)
  const node = view.now.nodes.find((candidate) => candidate.id === id)

  useLayoutEffect(() => {
    if (id === null) dialog.current?.close()
    else dialog.current?.showModal()
  }, [id])

  function take(action: SceneAction): void {
    onClose()
    void session.disturb(action)
  }

  const offers = node && view.mode !== "test" ? offersFor(node, view.now) : []
  return (
    <dialog
      ref={dialog}
      aria-label={`Server ${id ?? ""}`}
      onClose={onClose}
      onClick={({ target, currentTarget }) => target === currentTarget && onClose()}
    >
      <div>
        <h2>
          {id} after step {view.at}
        </h2>
        {!node && <p>The test only sends messages in this server's name.</p>}
        <p class="buttons">
          {offers.map(({ label, action }) => (
            <button key={label} onClick={() => take(action)}>
              {label}
            </button>
          ))}
        </p>
        <dl>
          {[...(node ? fieldsOf(node) : [])].map(([name, value]) => (
            <div key={name} class={name.startsWith("nextIndex") ? "first-of-pair" : undefined}>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </div>
          ))}
        </dl>
        <button onClick={onClose}>Close</button>
      </div>
    </dialog>
  )
}

const canCrash = (server: string, { nodes }: ClusterState): boolean => isPossible({ type: "crash", server }, nodes)

/** Stop or Start, and Partition or Reconnect. */
export function outageActionsFor(server: string, state: ClusterState): readonly Offer[] {
  const { stopped, partitioned } = state.outages
  const power: Offer = stopped.includes(server)
    ? { label: "Start", action: { type: "start", server } }
    : { label: "Stop", action: { type: "stop", server } }
  const network: Offer = partitioned.includes(server)
    ? { label: "Reconnect", action: { type: "reconnect", server } }
    : { label: "Partition", action: { type: "partition", server } }

  return canCrash(server, state) ? [power, network] : [network]
}

function offersFor(node: RaftNode, state: ClusterState): readonly Offer[] {
  const { id, role } = node
  const outages = outageActionsFor(id, state)
  if (state.outages.stopped.includes(id)) return outages

  const offers: Offer[] = []
  const add = (type: ServerAction["type"], label: string) => offers.push({ label, action: { type, server: id } })

  if (role === "leader") add("heartbeat", "Send a heartbeat")
  else add("timeout", "Time out")
  add("propose", "Write a command")

  if (canCrash(id, state)) add("crash", "Crash and restart")
  if (hasProject11(node)) add("read", "Read")
  if (hasProject11(node) && role === "leader") add("members", "Change the membership")
  if (isProgramNode(node) ? node.canSnapshot : hasProject11(node)) add("compact", "Take a snapshot")

  for (const choice of new Set(isProgramNode(node) ? node.choices : [])) {
    offers.push({ label: choice, action: { type: "proposeExactly", server: id, command: choiceCommand(choice) } })
  }
  return [...offers, ...outages]
}
