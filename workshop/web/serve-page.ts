/** What the commands that serve a page have in common: they print its URL, open a browser, and run until Ctrl-C. */
import { spawn } from "node:child_process"
import { withCleanUp, type After } from "../lib/clean-up.ts"
import { print } from "../lib/text/output.ts"
import { cyan, dim } from "../lib/text/style.ts"
import type { ListenOptions } from "./http-server.ts"

/** The options of a command that serves a page. */
export interface PageCommandOptions extends ListenOptions {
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
    const lines = [heading, cyan(address), help, dim("Press Ctrl-C to stop.")]
    print(lines.filter(Boolean).join("\n"))
    if (open) openBrowser(address)

    await new Promise(() => undefined) // never resolves
  })
}

/** The command that opens a URL; `undefined` on a machine without a desktop. */
function findOpener(): string | undefined {
  const { platform, env } = process
  if (platform === "darwin") return "open"
  if (platform === "win32") return "explorer"

  const hasDesktop = env.DISPLAY !== undefined || env.WAYLAND_DISPLAY !== undefined
  return hasDesktop ? "xdg-open" : undefined
}

function openBrowser(address: string): void {
  const opener = findOpener()
  if (opener === undefined) return

  spawn(opener, [address], { stdio: "ignore", detached: true })
    .on("error", () => undefined)
    .unref()
}
