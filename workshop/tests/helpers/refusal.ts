/** Turns what a tool says about a wrong input into a text that a snapshot can hold. */
import { courseRoot } from "../../lib/roots.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { screen } from "./text.ts"

/** Writes `FOLDER` for each path that `makeFolder` has returned. */
function withoutTempFolders(text: string): string {
  return text
    .replaceAll(courseRoot, "")
    .replaceAll("\\", "/")
    .replace(/\/?\.workshop\/trees\/[^/\s]+\/folder/g, "FOLDER")
}

/**
 * Returns the message with which a function refuses its input. The test fails if it does anything else.
 * @param errorClass  the class of the error that it must throw
 */
export async function refusalOf(
  attempt: () => unknown,
  errorClass: new (...args: never[]) => Error = UsageError,
): Promise<string> {
  try {
    await attempt()
  } catch (error) {
    if (error instanceof errorClass) return screen(withoutTempFolders(error.message))
    throw error
  }

  throw new Error("the input was accepted")
}
