/**
 * A seccomp filter, with which Linux refuses the few system calls that reach past a process's namespaces. A filter is a
 * small program in classic BPF, which the kernel runs for each call: see seccomp(2).
 */
import { constants } from "node:os"

/** The numbers of the refused calls, on each kind of processor. */
const refusedCalls = {
  // The instructor's keyrings are inherited, and may hold their Kerberos tickets.
  add_key: { x64: 248, arm64: 217 },
  request_key: { x64: 249, arm64: 218 },
  keyctl: { x64: 250, arm64: 219 },
  // No process may leave the process group, since that is what we kill.
  setpgid: { x64: 109, arm64: 154 },
  setsid: { x64: 112, arm64: 157 },
  // Nor may it control the sandbox's first process, which ends all the others if the grader dies.
  ptrace: { x64: 101, arm64: 117 },
  // io_uring can open a socket without the call below.
  io_uring_setup: { x64: 425, arm64: 425 },
}

/** `socket` is refused only for AF_VSOCK, which leads from a virtual machine to its host in any network namespace. */
const socketCall = { x64: 41, arm64: 198 }
const vsockFamily = 40

/** A processor also has 32-bit calls with other numbers. They have another AUDIT_ARCH, or on x64 this bit. */
const nativeArchitecture = { x64: 0xc000003e, arm64: 0xc00000b7 }
const x32Bit = 0x40000000

/** The offsets of the fields of `struct seccomp_data`. */
const offsets = { call: 0, architecture: 4, firstArgument: 16 }

const opcodes = { load: 0x20, jumpIfEqual: 0x15, jumpIfAnyBit: 0x45, return: 0x06 }
const verdicts = { allow: 0x7fff0000, refuse: 0x00050000 | constants.errno.EPERM }

/** Returns the filter for bubblewrap's `--seccomp`. On other processors than x64 and arm64, it allows everything. */
export function seccompFilter(): Buffer {
  const { arch } = process
  const allow = instruction(opcodes.return, verdicts.allow)
  const refuse = instruction(opcodes.return, verdicts.refuse)
  if (arch !== "x64" && arch !== "arm64") return allow

  return Buffer.concat([
    load(offsets.architecture),
    ...unlessEqual(nativeArchitecture[arch], refuse),

    load(offsets.call),
    ...ifAnyBit(x32Bit, refuse),
    ...Object.values(refusedCalls).flatMap((call) => ifEqual(call[arch], refuse)),
    ...unlessEqual(socketCall[arch], allow),

    load(offsets.firstArgument),
    ...ifEqual(vsockFamily, refuse),
    allow,
  ])
}

const load = (offset: number) => instruction(opcodes.load, offset)
const ifEqual = (value: number, then: Buffer) => [instruction(opcodes.jumpIfEqual, value, { skipIfFalse: 1 }), then]
const unlessEqual = (value: number, then: Buffer) => [instruction(opcodes.jumpIfEqual, value, { skipIfTrue: 1 }), then]
const ifAnyBit = (bits: number, then: Buffer) => [instruction(opcodes.jumpIfAnyBit, bits, { skipIfFalse: 1 }), then]

/** Encodes a `struct sock_filter`. */
function instruction(opcode: number, operand: number, { skipIfTrue = 0, skipIfFalse = 0 } = {}): Buffer {
  const fields = [Uint16Array.of(opcode), Uint8Array.of(skipIfTrue, skipIfFalse), Uint32Array.of(operand)]
  return Buffer.concat(fields.map(({ buffer }) => Buffer.from(buffer)))
}
