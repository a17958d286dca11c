/*
 * Draws a `boxes` figure, in which an empty line starts the next step:
 *
 *     Events in A give two new states               the step's caption
 *     to visit | B C | from A                       a label, the words in its boxes, and a remark
 *     its log | terms 1 1 3                         a log that shows only its terms
 *     n1 | A B                                      with a server's name as the label, that server and its log
 */
import { ServerRow } from "../../../web/board/board.tsx"
import { columnsFor, labelX } from "../../../web/board/draw-row.ts"
import { InlineLog, termsIn } from "./logs.tsx"

export function Boxes({ steps }: { readonly steps: readonly string[] }) {
  const figures = steps.map((step) => {
    const [caption = "", ...lines] = step.split("\n")
    return (
      <figure class="step">
        <figcaption>{caption}</figcaption>
        <table>
          <tbody>
            {lines.map((line) => (
              <BoxRow line={line} />
            ))}
          </tbody>
        </table>
      </figure>
    )
  })
  return <div class="boxes">{figures}</div>
}

function BoxRow({ line }: { readonly line: string }) {
  const [label = "", content = "", remark = ""] = line.split("|").map((cell) => cell.trim())
  const terms = termsIn(content)
  const boxes = terms ? <InlineLog terms={terms} /> : content.match(/\S+/g)?.map((word) => <i>{word}</i>)

  return (
    <tr>
      {!isServer(label) && <th>{label}</th>}
      <td>{isServer(label) ? <Server id={label} commands={content} /> : boxes}</td>
      <td class="remark">{remark}</td>
    </tr>
  )
}

export const isServer = (name: string): boolean => /^n\d$/.test(name)

function Server({ id, commands }: { readonly id: string; readonly commands: string }) {
  const row = { id, log: { base: 0, entries: commands.split(" ").map((label) => ({ label })), commitIndex: 0 } }
  return <ServerRow row={row} columns={columnsFor([row], { left: labelX + 4 })} />
}
