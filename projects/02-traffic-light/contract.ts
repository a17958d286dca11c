/** Types for project 2. */

/** North-south or east-west. */
export type Direction = "NS" | "EW"

export type Colour = "green" | "yellow" | "red"

export type CrossingEvent =
  /** One second has passed. */
  | { readonly type: "tick" }
  /** The button for this direction was pressed. */
  | { readonly type: "button"; readonly direction: Direction }

export interface SetLight {
  readonly type: "set"
  readonly direction: Direction
  readonly colour: Colour
}

export interface Stepped<State, Effect> {
  readonly state: State
  /** The effects to execute, one at a time, in this order. */
  readonly effects: readonly Effect[]
}

/** What to explore: any machine with a pure `step`. Project 8 will pass a whole Raft cluster here. */
export interface Exploration<State, Event> {
  readonly initial: State
  /** The events that can happen in a state. */
  readonly events: (state: State) => readonly Event[]
  readonly step: (state: State, event: Event) => Stepped<State, unknown>
  /** Invariants by name. Each must hold in every reachable state. Default: none. */
  readonly invariants?: Readonly<Record<string, (state: State) => boolean>>
  /**
   * States with the same key count as one state. The default compares states by value, ignoring
   * property order; it works for plain JSON.
   */
  readonly key?: (state: State) => string
  /** Maximum number of distinct states to visit. Default: no limit. */
  readonly maxStates?: number
  /** Called each time all states at a given distance from the initial state have been visited. */
  readonly onProgress?: (progress: Progress) => void
}

export interface Progress {
  /** Distinct states found so far. */
  readonly states: number
  /** The distance, in events, from the initial state to the states just visited. */
  readonly depth: number
}

/** A state and the events that lead to it from the initial state. */
export interface Path<State, Event> {
  readonly events: readonly Event[]
  readonly state: State
}

export interface Violation<State, Event> extends Path<State, Event> {
  /** The name of the invariant that does not hold in `state`. */
  readonly invariant: string
}

export interface Explored<State, Event> {
  /** Distinct states found, including the initial one. */
  readonly states: number
  /** Whether every reachable state was visited. */
  readonly complete: boolean
  /** States with no way out, each with a shortest path to it. */
  readonly deadlocks: readonly Path<State, Event>[]
  /** The nearest state in which an invariant fails; the search ends there. `null` if there is none. */
  readonly violation: Violation<State, Event> | null
}

export interface Clock {
  /** Calls `callback` every `milliseconds`. @returns a function that stops the calls */
  every(milliseconds: number, callback: () => void): () => void
}

export interface ControllerOptions {
  readonly clock: Clock
  /** UDP port for button presses, on 127.0.0.1; 0 means any free port. */
  readonly port: number
  /** The UDP address of the lights. */
  readonly hardware: { readonly host: string; readonly port: number }
}

export interface Controller {
  /** The UDP port the controller listens on. */
  readonly port: number
  /** Stops the clock and frees the port. Nothing is sent after this has resolved. */
  close(): Promise<void>
}

/** What `projects/02-traffic-light/index.ts` exports. `State` is up to you: no other code looks inside it. */
export interface Project<State = unknown> {
  /** The state in which east-west has just turned green. Plain JSON, like every state. */
  readonly initial: State

  lights(state: State): Readonly<Record<Direction, Colour>>

  step(state: State, event: CrossingEvent): Stepped<State, SetLight>

  explore<S, E>(exploration: Exploration<S, E>): Explored<S, E>

  startController(options: ControllerOptions): Promise<Controller>
}
