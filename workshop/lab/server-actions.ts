/** Writes the actions that happen at one server in scene notation, which `raft/scenes/scene.ts` defines. */

const letters = { timeout: "t", heartbeat: "h", propose: "p", crash: "c", read: "g", members: "m", compact: "k" }

export type ServerActionKind = keyof typeof letters

/** For example, a timeout of `n2` is `t2`. */
export const formatServerAction = (kind: ServerActionKind, server: string): string => letters[kind] + server.slice(1)
