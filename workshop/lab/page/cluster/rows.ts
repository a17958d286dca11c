/** Decides what the lab's board shows at a step: each server's row, the messages, and how large all that is drawn. */
import type { Message, RaftNode } from "../../../../projects/03-planning/contract.ts"
import { isProgramNode } from "../../../raft/program/program-node.ts"
import { waitingReads } from "../../../raft/requests/reads.ts"
import { lastIndex, type ClusterState } from "../../../raft/scenes/replay.ts"
import { isProgramMessage, isYes } from "../../../raft/scenes/scene.ts"
import { indexStrip } from "../../../web/board/board.tsx"
import { fieldsWidth } from "../../../web/board/draw-fields.ts"
import { columnsFor, type Columns } from "../../../web/board/draw-row.ts"
import { highlightsAt } from "../../../web/board/highlights.ts"
import { shownMessage, type ShownMessage } from "../../../web/board/message.ts"
import { describeTally, rowOf, type Row, type ShownField } from "../../../web/board/row.ts"
import { trafficHeight } from "../../../web/board/traffic.ts"
import { serversIn } from "../../test-replay.ts"
import { explainStep, fieldsOf } from "../../trace/explanation.ts"
import type { LabView } from "../lab-state.ts"
import type { Size } from "../use-size.ts"

export function rowsOf(view: LabView, showsFields: boolean): readonly Row[] {
  const { now, at, replay, findings, cutOff } = view
  const isAtMistake = findings.mistake?.at === at

  // At the mistake, the wrong value matters more than what a violation in the same step has to say.
  const ofViolation = findings.violation ? highlightsAt(replay.states, at) : []
  const highlights = isAtMistake ? ofViolation.map(({ label: _label, ...rest }) => rest) : ofViolation

  return serversIn(replay.states).map((id): Row => {
    const node = now.nodes.find((candidate) => candidate.id === id)
    if (!node) return { id, detail: "played by the test", isUnreachable: true }

    const row = rowOf(node, now.nodes, highlights)
    const isStopped = now.outages.stopped.includes(id)
    const hasActed = now.stepRecord?.after?.id === id
    const outline = isAtMistake ? "mistaken" : "acted"

    // A row without room for its fields still shows the one that is wrong.
    const fields = shownFields(node, view)
    const wrong = showsFields ? undefined : fields.find(({ isWrong }) => isWrong)

    return {
      ...row,
      role: isStopped ? "stopped" : row.role,
      detail: cutOff.includes(id) ? "partitioned" : detailOf(node),
      isUnreachable: isStopped || cutOff.includes(id),
      outline: hasActed ? outline : undefined,
      fields: showsFields ? fields : undefined,
      highlight: wrong ? { ...row.highlight, target: id, label: `${wrong.name} ${wrong.value}` } : row.highlight,
    }
  })
}

function detailOf(node: RaftNode): string | undefined {
  if (isProgramNode(node) && node.isStale) return "when last seen"

  const reads = waitingReads(node)
  if (reads.length === 0) return describeTally(node)
  return reads.length === 1 ? `read ${reads.join()} waits` : `${reads.length} reads wait`
}

/** A leader has no room for the indexes of all followers, so it shows those of the one that it last dealt with. */
function shownFields(node: RaftNode, { replay, at, now, findings }: LabView): readonly ShownField[] {
  const values = fieldsOf(node)
  const hasActed = now.stepRecord?.after?.id === node.id
  const changes = hasActed ? explainStep(replay.states, at).changes : []
  const { mistake } = findings
  const expected = hasActed && mistake?.at === at && mistake.kind === "rule" ? mistake.broken.expected : ""

  const peer = /for (\w+)$/.exec(expected)?.[1] ?? lastPeerOf(node, replay.states.slice(0, at + 1))
  const ofLeader = [`nextIndex ${peer}`, `matchIndex ${peer}`].filter((name) => values.has(name))
  const names = [...(ofLeader.length > 0 ? ofLeader : ["votedFor"]), "commitIndex"]

  const fields = names.map((name) => {
    const [field = ""] = name.split(" ")
    const isWrong = expected.startsWith(field) || expected.startsWith(`a ${field}`)

    // At a mistake, a harmless change would draw the eye away from the wrong one.
    const was = expected === "" || isWrong ? changes.find((change) => change.name === name)?.was : undefined
    return { name, value: values.get(name) ?? "", was, isWrong }
  })

  const reply = expected.startsWith("a reply") ? wrongReplyIn(now) : undefined
  return reply ? [reply, ...fields.slice(-2)] : fields
}

function wrongReplyIn({ stepRecord }: ClusterState): ShownField | undefined {
  const reply = stepRecord?.sent.find(({ type }) => type.endsWith("Response"))
  if (!reply) return undefined

  const yes = reply.type === "AppendEntriesResponse" ? `yes, up to ${reply.matchIndex}` : "yes"
  return { name: "replies", value: isYes(reply) ? yes : "no", isWrong: true }
}

function lastPeerOf({ id, nextIndex }: RaftNode, history: readonly ClusterState[]): string {
  const followers = Object.keys(nextIndex).filter((peer) => peer !== id)
  for (const { action } of history.toReversed()) {
    if (!action || !("message" in action)) continue

    const { from, to } = action.message
    const peer = followers.find((follower) => [from, to].includes(follower))
    if (peer !== undefined && [from, to].includes(id)) return peer
  }
  return followers[0] ?? ""
}

/**
 * The board shows the message that the current step has delivered or lost. Notes and questions speak of what is about
 * to arrive, so at those it shows the messages in flight that the scene goes on to use.
 */
export function messagesOf({ now, at, replay, notes, question }: LabView): readonly ShownMessage[] {
  const messageIn = ({ action }: ClusterState) => (action && "message" in action ? [action.message] : [])

  const looksAhead = question !== null || notes.some((note) => note.at === at)
  const upcoming = replay.states.slice(at + 1).flatMap(messageIn)
  const onTheirWay = looksAhead ? upcoming.filter((message) => now.inFlight.includes(message)) : []
  if (onTheirWay.length > 0) return onTheirWay.map((message) => ({ ...toShown(message), detail: "on its way" }))

  return messageIn(now).map((message) =>
    now.action?.type === "drop"
      ? { ...toShown(message), detail: "lost", motion: "lost" }
      : { ...toShown(message), status: "delivered" },
  )
}

/** A message in plain words, with its name in the paper wherever there is room for that. */
export function toShown(message: Message): ShownMessage {
  const { from, to, term, type } = message
  if (isProgramMessage(message)) return { from, to, term, words: [message.name, message.text] }

  const shown = shownMessage(message)
  if (message.type !== "AppendEntries") return { ...shown, words: [...shown.words, type].slice(0, 2) }

  const words = shown.carries ? shown.words : [...shown.words, "AppendEntries without entries"]
  return { ...shown, words, detail: message.leaderCommit > 0 ? `leaderCommit ${message.leaderCommit}` : undefined }
}

/** Lengths in the drawing, in pixels at a scale of 1. */
const drawing = {
  logX: 144,
  logXOnPhone: 139,
  minWidth: 440,
  widthOnPhone: 345,
  entry: 54,
  readableEntry: 36,
  narrowestEntry: 28,
  digit: 12,
  margin: 4,
}
const scales = { min: 0.62, minInOneColumn: 0.72, max: 1.25 }

/** What the board needs around the drawing, in pixels on the screen: the client's line, and the padding. */
const margins = { height: 68, right: 6, leftShare: 0.046 }

/** The room for a row's buttons on the screen, in pixels. */
const buttonsWidth = { wide: 186, narrow: 96 }

/** The layouts of `lab.css`. `sideways` is a phone that is held so. */
export type Screen = "wide" | "sideways" | "one column"

interface BoardLayout {
  readonly columns: (rows: readonly Row[]) => Columns
  readonly showsFields: boolean
}

/**
 * In a single column, the height that the other regions need, in pixels. It includes the beginning of the current step,
 * which is a whole note in a scene, and the timeline, which has a lane for each server.
 */
const otherRegions = { always: 225, step: 70, note: 125, lane: 11 }

/**
 * Fits the drawing into the board's region. The height decides the scale, and the rows get as long as the width allows.
 * @param size  the region's size. In a single column, its width and the window's height
 */
export function layOutBoard(view: LabView, { width, height }: Size, screen: Screen): BoardLayout {
  const isWideScreen = screen === "wide"
  const servers = serversIn(view.replay.states).length
  const hasButtons = view.mode === "free play"
  const forText = view.mode === "scene" ? otherRegions.note : otherRegions.step
  const forOthers = screen === "one column" ? otherRegions.always + forText + servers * otherRegions.lane : 0

  const innerWidth = width * (1 - margins.leftShare) - margins.right
  const naturalHeight = trafficHeight(servers) + indexStrip.height
  const byHeight = (height - forOthers - margins.height) / naturalHeight
  const byWidth = innerWidth / (isWideScreen ? drawing.minWidth : drawing.widthOnPhone)

  // A finger needs buttons, and so rows, of the full height.
  const inOneColumn = hasButtons ? Math.min(1, byWidth) : scales.minInOneColumn
  const smallest = screen === "one column" ? inOneColumn : scales.min
  const scale = Math.max(smallest, Math.min(scales.max, byHeight, byWidth))

  const drawnWidth = Math.round(innerWidth / scale)
  const left = isWideScreen ? drawing.logX : drawing.logXOnPhone
  const everyNode = view.states.flatMap(({ nodes }) => nodes)
  const longestLog = Math.max(...everyNode.map(({ log }) => lastIndex(log)))
  const highestTerm = Math.max(...everyNode.map(({ currentTerm }) => currentTerm))
  const forFields = fieldsWidth(String(longestLog + 1).length)

  // The logs matter more than the fields, which the current step lists too.
  const neededForLog = Math.min(longestLog, 4) * drawing.readableEntry
  const showsFields = !hasButtons && drawnWidth - left - forFields >= neededForLog

  const forButtons = (isWideScreen ? buttonsWidth.wide : buttonsWidth.narrow) / scale
  const reserved = hasButtons ? forButtons : 0

  const logWidth = Math.max(drawing.entry, drawnWidth - left - reserved - (showsFields ? forFields : drawing.margin))
  const narrowestEntry = Math.max(drawing.narrowestEntry, String(highestTerm).length * drawing.digit)
  const options = { left, room: logWidth / drawing.entry, most: Math.max(1, Math.floor(logWidth / narrowestEntry)) }
  return { showsFields, columns: (rows) => ({ ...columnsFor(rows, options), width: drawnWidth, reserved }) }
}
