/** Temporary folders, in a web worker's memory. */
import { courseFolder, filesBelow, memory } from "./files.ts"

let created = 0

export const makeTempFolder = (name: string): string => `${courseFolder}/.workshop/trees/${name}-${++created}`

export function removeTempFolder(folder: string): void {
  for (const path of filesBelow(folder)) memory.delete(path)
}
