/** Tests the simulated lamps of `workshop light`. */
import { describe, expect, test } from "vitest"
import { isUnsafe, setLamp, switchedOff } from "../../../../cli/commands/see/light.ts"

describe("the light", () => {
  test("valid datagrams set lamps, and other text does not", () => {
    expect(setLamp(switchedOff, "NS-G")).toEqual({ NS: "G", EW: "off" })
    for (const other of ["", "EW-B", "NS-X", "ns-g", "NS-G\n", "NS-GG", "\u0000"]) {
      expect(setLamp(switchedOff, other)).toBe(undefined)
    }
  })

  test("a state is unsafe if neither direction is red", () => {
    expect(isUnsafe({ NS: "G", EW: "Y" })).toBe(true)
    expect(isUnsafe({ NS: "G", EW: "R" })).toBe(false)
    expect(isUnsafe({ NS: "G", EW: "off" })).toBe(false)
  })
})
