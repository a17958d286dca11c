/** The controls that resize and fold two panes. The keys follow https://www.w3.org/WAI/ARIA/apg/patterns/windowsplitter/ */
import type { TargetedPointerEvent } from "preact"
import { maxPercent, minPercent, type Side, type Split } from "../split.ts"

export interface SplitProps {
  readonly split: Split
  /** The direction of the line between the panes. */
  readonly orientation: "vertical" | "horizontal"
  /** What each pane has, such as "the code". */
  readonly names: Readonly<Record<Side, string>>
}

const percentPerKey = 4

/** The attributes of the element that has both panes and their splitter. */
export const layoutOf = ({ percent, folded }: Split) => ({ style: { "--first": `${percent}%` }, "data-folded": folded })

export function Splitter({ split, orientation, names }: SplitProps) {
  const isVertical = orientation === "vertical"

  function onKeyDown(event: KeyboardEvent): void {
    const { key } = event
    if (event.altKey || event.ctrlKey || event.metaKey) return

    // Enter folds the pane that is not the code.
    const besideCode = isVertical ? "first" : "second"

    if (key === "ArrowLeft" || key === "ArrowUp") split.resize(split.percent - percentPerKey)
    else if (key === "ArrowRight" || key === "ArrowDown") split.resize(split.percent + percentPerKey)
    else if (key === "Home") split.fold("first")
    else if (key === "End") split.fold("second")
    else if (key === "Enter") split.fold(split.folded ? undefined : besideCode)
    else return

    event.preventDefault()
  }

  function onPointerMove({ currentTarget, pointerId, clientX, clientY }: TargetedPointerEvent<HTMLElement>): void {
    const both = currentTarget.parentElement?.getBoundingClientRect()
    if (!both || !currentTarget.hasPointerCapture(pointerId)) return

    const share = isVertical ? (clientX - both.left) / both.width : (clientY - both.top) / both.height
    split.resize(100 * share)
  }

  return (
    <div
      class={`splitter ${orientation}`}
      role="separator"
      tabindex={0}
      title="Drag or use the arrow keys to resize. Double-click to reset."
      aria-label={`Resize ${names.first} and ${names.second}`}
      aria-orientation={orientation}
      aria-valuenow={Math.round(split.percent)}
      aria-valuemin={minPercent}
      aria-valuemax={maxPercent}
      onKeyDown={onKeyDown}
      onPointerDown={({ currentTarget, pointerId }) => currentTarget.setPointerCapture(pointerId)}
      onPointerMove={onPointerMove}
      onDblClick={() => split.resize(split.defaultPercent)}
    />
  )
}

/** Two arrows, each of which moves the splitter its way: from an edge back to the middle, or from there to the edge. */
export function FoldButtons({ split, orientation, names }: SplitProps) {
  const { folded } = split

  const buttons = (["first", "second"] as const).map((side) => {
    const unfolds = folded !== undefined && folded !== side
    const label = unfolds ? `Show ${names[folded]}` : `Fold ${names[side]}`

    return (
      <button
        key={side}
        class={side}
        title={label}
        aria-label={label}
        aria-disabled={folded === side}
        onClick={() => split.fold(unfolds ? undefined : side)}
      >
        <svg viewBox="0 0 14 14" aria-hidden="true">
          <path d="M2 2v10M9 3 5 7l4 4M5 7h8" />
        </svg>
      </button>
    )
  })

  return <span class={`fold-buttons ${orientation}`}>{buttons}</span>
}
