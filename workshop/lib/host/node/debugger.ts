/** Lets a debugger attach to a suite's process, and stops it in the student's own code. */
import { findSourceMap } from "node:module"
import { sep } from "node:path"
import { fileURLToPath } from "node:url"
import type { Debugger, Session } from "node:inspector"

/** The port on which debuggers look for Node. */
const usualPort = 9229

/**
 * Blocks until a debugger has attached, unless an editor has started this process with one. `announce` is called with
 * the URL to attach to.
 */
export async function waitForDebugger(announce: (url: string) => void): Promise<void> {
  const inspector = await import("node:inspector")
  if (inspector.url() !== undefined) return

  inspector.open(usualPort)
  if (inspector.url() === undefined) inspector.open(0) // the usual port is in use, so take any free one

  announce(inspector.url() ?? "")
  inspector.waitForDebugger()
}

/**
 * Makes the debugger pause at the next line of the student's own code that runs. That line is not known in advance,
 * because the export that a test calls may be provided code, as `step = compose(…)` is. So every line of the student's
 * files gets a breakpoint, and all of these breakpoints are removed when the first is reached.
 * @param bundleFolder  where the project's bundles are
 * @param projectFolder  where its sources are
 */
export async function breakInStudentCode(bundleFolder: string, projectFolder: string): Promise<void> {
  const inspector = await import("node:inspector")
  const session = new inspector.Session()
  const scripts: Debugger.ScriptParsedEventDataType[] = []

  session.connect()
  session.on("Debugger.scriptParsed", ({ params }) => scripts.push(params))
  session.once("Debugger.paused", () => {
    session.post("Debugger.disable") // the student's debugger has its own session, and stays paused
  })
  session.post("Debugger.enable") // a session in the same thread answers at once

  for (const script of scripts) {
    const isBundle = script.url.startsWith("file:") && fileURLToPath(script.url).startsWith(bundleFolder + sep)
    if (isBundle) setBreakpoints(session, script, projectFolder)
  }
}

function setBreakpoints(session: Session, script: Debugger.ScriptParsedEventDataType, projectFolder: string): void {
  const { url, scriptId, endLine } = script
  const folder = projectFolder + sep
  const map = findSourceMap(url)

  const isStudentLine = (line: number): boolean => {
    const entry = map?.findEntry(line, Number.MAX_SAFE_INTEGER)
    if (!entry || !("originalSource" in entry) || entry.generatedLine !== line) return false
    const file = entry.originalSource.startsWith("file:") ? fileURLToPath(entry.originalSource) : ""
    return file.startsWith(folder) && !file.startsWith(`${folder}given${sep}`)
  }

  for (let lineNumber = 0; lineNumber <= endLine; lineNumber++) {
    if (!isStudentLine(lineNumber)) continue

    session.post("Debugger.setBreakpoint", { location: { scriptId, lineNumber } }, (error, breakpoint) => {
      // V8 moves a breakpoint from a line without code to the next statement, which may not be the student's.
      if (!error && !isStudentLine(breakpoint.actualLocation.lineNumber)) {
        session.post("Debugger.removeBreakpoint", { breakpointId: breakpoint.breakpointId })
      }
    })
  }
}
