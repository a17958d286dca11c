/** The screen on which a level is played. */
import type { Level } from "../level.ts"
import type { GameAddress } from "./address.ts"
import { LevelState } from "./level-state.ts"
import { LevelView } from "./level-view.tsx"
import type { GameScreen } from "./screen.tsx"

export function levelScreen(level: Level, address: GameAddress, draw: () => void): GameScreen {
  const state = new LevelState(level, draw)

  return {
    title: level.title,
    view: () => <LevelView state={state} />,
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
  }
}
