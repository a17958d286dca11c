/** A button that opens a dialog. The styles are in `panel.css`. */
import type { ComponentChildren } from "preact"

interface PanelProps {
  /** The dialog's name. Its id is the same in lower case, with hyphens. */
  readonly name: string
  /** The content of the button. Default: the name. */
  readonly label?: ComponentChildren
  readonly children: ComponentChildren
}

export function Panel({ name, label = name, children }: PanelProps) {
  const id = name.toLowerCase().replaceAll(" ", "-")

  return (
    <>
      <button id={`open-${id}`} popovertarget={id}>
        {label}
      </button>
      <div id={id} popover="auto" role="dialog" aria-label={name} tabindex={0}>
        <button class="close" popovertarget={id} popovertargetaction="hide">
          Close
        </button>
        {children}
      </div>
    </>
  )
}

export function closePanel(): void {
  document.querySelector<HTMLElement>(":popover-open")?.hidePopover()
}
