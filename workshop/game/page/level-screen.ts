/** The screen on which a level is played. */
import type { Level } from "../level.ts"
import type { GameAddress } from "./address.ts"
import { LevelState } from "./level-state.ts"
import { levelView } from "./level-view.ts"
import type { GameScreen } from "./screen.ts"

/** Connects a level's buttons to its state. */
export function levelScreen(level: Level, address: GameAddress, draw: () => void): GameScreen {
  const state = new LevelState(level, draw)
  const commands: Readonly<Record<string, () => Promise<void> | void>> = {
    skip: () => state.animator.skip(),
    undo: () => state.rewindTo(state.moves.length - 1),
    again: () => state.rewindTo(0),
    hint: () => state.hint(),
    "go-back": async () => {
      const { advice } = state
      if (advice !== "thinking" && advice?.kind === "undo") await state.rewindTo(advice.keep)
    },
    claim: () => {
      state.claim = "choosing"
    },
    "no-claim": () => {
      state.claim = null
    },
    reveal: () => state.reveal(),
    real: () => state.replayOnReal(),
    yours: () => state.replayOnYours(),
    share: () => copyLink(state),
  }

  return {
    title: level.title,
    view: () => levelView(state),
    open: async () => {
      try {
        await state.open(address)
      } catch (error) {
        await state.open({ ...address, moves: "", claim: null }) // a damaged link still opens the level
        throw error
      }
    },
    close: () => state.animator.skip(),
    onSave: async () => {
      if (state.replay?.on === "yours") await state.replayOnYours()
    },
    clicks: {
      server: (id) => {
        state.animator.skip()
        state.chosen = id
        if (!state.isWon) state.claim = null
      },
      move: (move) => state.move(move),
      claim: (index) => state.giveReason(Number(index)),
      step: (at) => state.showMove(Number(at)),
      do: (name) => commands[name]?.(),
    },
  }
}

async function copyLink(state: LevelState): Promise<void> {
  try {
    await navigator.clipboard.writeText(location.href)
    state.isCopied = true
  } catch {
    // Browsers offer the clipboard only on secure pages.
    if (!state.isCopied) {
      throw new Error("The link could not be copied. Copy this page's address instead: it holds the whole game.")
    }
  }
}
