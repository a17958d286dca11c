/** The packages in a package.json, as updates, kits and exports read them. */
import * as z from "zod"

export const versionsByName = z.record(z.string(), z.string())

/** Keeps the other fields as they are. */
export const manifestSchema = z.looseObject({ dependencies: versionsByName, devDependencies: versionsByName })

type Versions = Readonly<Record<string, string>>

interface PackageLists {
  readonly dependencies?: Versions | undefined
  readonly devDependencies?: Versions | undefined
}

/** The version of each package by its name, whichever of the two lists has it. */
export function packagesOf({ dependencies, devDependencies }: PackageLists): ReadonlyMap<string, string> {
  return new Map(Object.entries({ ...dependencies, ...devDependencies }))
}
