import type { RespValue } from "../contract.ts"

/** Provided. Makes an error reply. Clients act on its first word, such as `ERR` or `MOVED`. */
export function error(value: string): RespValue & { readonly type: "error" } {
  return { type: "error", value }
}
