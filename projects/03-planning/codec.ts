// 3d. Converts packets to bytes and back. The `zod` package is installed, and you may use it.

import { notImplemented } from "../not-implemented.ts"
import type { Packet } from "./contract.ts"

export function encodeMessage(packet: Packet): Uint8Array {
  return notImplemented("encodeMessage", "3, rules 19 and 20")
}

export function decodeMessage(bytes: Uint8Array): Packet {
  // Any program that can reach the port can send arbitrary bytes. What do you need to validate?
  return notImplemented("decodeMessage", "3, rules 19 to 24")
}
