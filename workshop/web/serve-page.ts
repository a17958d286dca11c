import { spawn } from "node:child_process"
import { withCleanUp, type After } from "../lib/clean-up.ts"
import { print } from "../lib/text/output.ts"
import { cyan, dim } from "../lib/text/style.ts"
import type { Place } from "./http-server.ts"

/** The options of a command that serves a page. */
export interface PageChoice extends Place {
  readonly open: boolean
}

/**
 * Starts a page's server, prints its address, and runs until Ctrl-C.
 * @param open  whether to open a browser
 */
export async function servePage(
  open: boolean,
  start: (after: After) => Promise<{ readonly address: string; readonly heading: string; readonly help?: string }>,
): Promise<void> {
  await withCleanUp(async (after) => {
    const { address, heading, help } = await start(after)
    print([heading, cyan(address), help, dim("Press Ctrl-C to stop.")].filter(Boolean).join("\n"))
    if (open) openBrowser(address)
    await new Promise(() => undefined)
  })
}

function openBrowser(address: string): void {
  const { platform, env } = process
  const isDesktop = platform === "darwin" || platform === "win32" || (env.DISPLAY ?? env.WAYLAND_DISPLAY) !== undefined
  if (!isDesktop) return
  const opener = platform === "darwin" ? "open" : platform === "win32" ? "explorer" : "xdg-open"
  spawn(opener, [address], { stdio: "ignore", detached: true })
    .on("error", () => undefined)
    .unref()
}
