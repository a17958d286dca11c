/** What a picture leaves out of the lab's drawing, and what it adds: a leader's `nextIndex` and `matchIndex`. */
import type { Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { PictureGroup } from "../../book/scene-pictures.ts"
import { logX, middleOf, spanOf, type Columns } from "../../web/board/draw-row.ts"
import { shownMessage, type ShownMessage } from "../../web/board/message.ts"
import type { ShownEntry } from "../../web/board/row.ts"
import { path, rect, text } from "../../web/board/shapes.ts"

export type Layout = PictureGroup & Columns

export const shows = ({ hide }: PictureGroup, detail: PictureGroup["hide"][number]): boolean => !hide.includes(detail)

/** An entry without what the picture's group hides. */
export const withoutHiddenDetails = (group: PictureGroup, { label, term }: ShownEntry): ShownEntry => ({
  label: shows(group, "commands") ? label : undefined,
  term: shows(group, "terms") ? term : undefined,
})

/** A message without what the picture's group hides. */
export function messageIn(group: PictureGroup, message: Message): ShownMessage {
  const { from, to, term, words, carries } = shownMessage(message)
  const name = shows(group, "names") ? message.type : undefined

  return {
    from,
    to,
    label: message.type.endsWith("Response") ? `${from} replies` : name,
    term: shows(group, "terms") && shows(group, "roles") ? term : undefined,
    words,
    carries: carries && {
      prevIndex: carries.prevIndex,
      prevTerm: shows(group, "terms") ? carries.prevTerm : undefined,
      entries: carries.entries.map((entry) => withoutHiddenDetails(group, entry)),
    },
  }
}

/** `matchIndex` is a bar over the entries that are known to match; `nextIndex` is a hollow pointer. */
export function drawFollowerProgress(layout: Layout, leader: RaftNode, follower: string): string {
  const next = leader.nextIndex[follower] ?? 1
  const match = leader.matchIndex[follower] ?? 0
  const end = logX + spanOf(layout, 1, match).width

  return [
    text(8, -4, "s grey", `for ${follower}:`),
    match > 0 ? rect(logX, 18, end - logX, 4, "solid", 2) : rect(end - 3, 12, 3, 10, "solid", 1),
    text(end - (match > 0 ? 0 : 6), 13, "end s b", `matchIndex ${match}`),
    path(`M${middleOf(layout, next)} 0v14m-6 0h12l-6 8z`, "stroke"),
    text(middleOf(layout, next) + 14, -4, "end s b", `nextIndex ${next}`),
  ].join("")
}
