/** What the game's screens have in common: the list of levels, the guided round, a level, and the ending. */
import { createContext, type ComponentChildren, type VNode } from "preact"
import { useContext } from "preact/hooks"
import { PageTitle } from "../../web/page-title.tsx"
import { Frame, type FrameProps } from "../../web/page/frame.tsx"
import { SiteNavigation } from "../../web/page/site-navigation.tsx"
import { Glossary } from "./words.tsx"

export interface GameScreen {
  readonly title: string
  view(): VNode
  /** Loads what the screen needs. */
  open?(): Promise<void>
  /** Called when a file of the student's projects has changed. */
  onSave?(): Promise<void>
  close?(): void
}

/** A change to a screen's state. */
export type Action = () => Promise<void> | void

interface Page {
  /** Runs a player's action once the earlier ones have finished, and then draws the screen again. */
  readonly act: (action: Action) => void
  /** The error that the last action has thrown. */
  readonly message: string | null
}

export const PageContext = createContext<Page>({ act: () => undefined, message: null })

export const useAct = (): Page["act"] => useContext(PageContext).act

interface GameFrameProps extends Omit<FrameProps, "layout" | "navigation" | "head" | "message"> {
  readonly title: string
  /** The small line over the title. */
  readonly above?: string
  readonly hasLinkToLevels?: boolean
}

export function GameFrame({ title, above = "Break Raft", hasLinkToLevels = true, ...regions }: GameFrameProps) {
  const { message } = useContext(PageContext)
  const head = (
    <>
      {hasLinkToLevels && (
        <a class="button" href="#levels">
          ‹ Levels
        </a>
      )}
      <PageTitle title={title} above={above} />
      <Glossary />
    </>
  )
  const navigation = <SiteNavigation current="Game" />

  return <Frame layout="controls-beside" navigation={navigation} head={head} message={message} {...regions} />
}

interface ActionButtonProps {
  readonly id: string
  readonly action: Action
  /** Whether the button is highlighted as the next thing to do. */
  readonly isNext?: boolean
  /** Unlike with the attribute `disabled`, the button can keep the focus. */
  readonly isDisabled?: boolean
  readonly children: ComponentChildren
}

export function ActionButton({ id, action, isNext = false, isDisabled, children }: ActionButtonProps) {
  const act = useAct()

  function onClick(): void {
    if (!isDisabled) act(action)
  }

  return (
    <button id={id} class={isNext ? "next" : undefined} aria-disabled={isDisabled} onClick={onClick}>
      {children}
    </button>
  )
}
