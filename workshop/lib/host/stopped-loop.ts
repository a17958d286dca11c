/**
 * The error with which a browser stops a loop: see `lib/host/browser/loop-guards.ts`. Node interrupts the call instead.
 */
export class StoppedLoop extends Error {
  override readonly name = "StoppedLoop"
  /** False if only the clock has stopped the loop, so that a faster device might have finished it. */
  readonly isCertain: boolean

  constructor({ isCertain }: { readonly isCertain: boolean }) {
    super(isCertain ? "this loop does not end" : "this loop does not end, or this device is too slow for it")
    this.isCertain = isCertain
  }
}
