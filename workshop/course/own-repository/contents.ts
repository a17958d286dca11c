/** Decides which files a student's own repository gets from the course. */
import { exists, join, readText } from "#host/files"
import * as z from "zod"
import { filesIn, readTexts } from "../../lib/files.ts"
import { courseRoot } from "../../lib/roots.ts"
import { formatJson } from "../../lib/text/style.ts"
import { coursePackage } from "../../lib/work-folder.js"
import { languageSupportFiles } from "../language-files.ts"
import { manifestSchema, versionsByName } from "../manifest.ts"
import { languages } from "../project-files.ts"
import { readSkeletons } from "../skeletons.ts"
import { stages } from "../stages.ts"
import { studentDocuments } from "../student-documents.ts"
import { withLinksToPackage } from "../package-links.ts"

export type Texts = ReadonlyMap<string, string>

/** The list of the projects, which is not among the skeletons. */
export const projectsPage = "projects/README.md"

/** The originals of `projects/`. A student may have deleted the list from their clone. */
export function originalProjects(): Texts {
  const pages = exists(join(courseRoot, projectsPage)) ? [projectsPage] : []
  return new Map([...Object.entries(readSkeletons()), ...readTexts(pages, courseRoot)])
}

const templateFolder = join(courseRoot, "workshop/course/own-repository/template")

/** With these, `npm start`, `npx workshop` and the debugger begin as in a clone, even before anything is installed. */
const launcher = [
  ...["install.js", "package.json", "setup.js", "workshop.js"].map((name) => `workshop/bin/${name}`),
  ".vscode/launch.json",
]

function adapted(files: Iterable<readonly [string, string]>): Texts {
  return new Map([...files].map(([path, text]) => [path, withLinksToPackage(path, text)]))
}

/** The files that git tracks, except for package.json and its lockfile. They include those for Python and Go. */
export function trackedFiles(): Texts {
  const templates = readTexts(filesIn(".", templateFolder), templateFolder)

  return new Map([
    ...adapted(originalProjects()),
    ...languages.flatMap((language) => [...languageSupportFiles(language)]),
    ...readTexts(launcher),
    ...[...templates].map(([path, text]) => [path.replace(/\.in$/, ""), text] as const),
  ])
}

/** Whether a file belongs to a language that this repository has not chosen. */
export function isOfOtherLanguage(repository: string, path: string): boolean {
  const folders = languages.map((language) => `projects/${language}/`)
  return folders.some((folder) => path.startsWith(folder) && !exists(join(repository, folder)))
}

/** The guides and the examples, which the lessons and the messages name by their paths. Git ignores them. */
export function documentFiles(): Texts {
  const paths = studentDocuments.flatMap((place) => (place.endsWith("/") ? filesIn(place) : [place]))
  return adapted(readTexts(paths))
}

/** npm reads these fields only in the package.json at the top. */
const inheritedFields = z.object({
  engines: versionsByName,
  workspaces: z.array(z.string()),
  overrides: versionsByName,
  allowScripts: z.record(z.string(), z.boolean()),
})

/**
 * The repository's package.json, which from then on is the student's.
 * @param course  the dependency, as npm understands it
 */
export function formatManifest(course: string): string {
  const ours: unknown = JSON.parse(readText(join(courseRoot, "package.json")))
  const inherited = inheritedFields.parse(ours)
  const command = "node workshop/bin/install.js && node workshop/bin/workshop.js"

  const imports = stages.map(({ name }): [string, object] => [
    `#${name}`,
    {
      [`reference-${name.slice(0, 2)}`]: `${coursePackage}/solutions/${name}/index.ts`,
      default: `./projects/${name}/index.ts`,
    },
  ])

  return formatJson({
    name: "my-raft",
    private: true,
    type: "module",
    scripts: {
      start: command,
      test: `${command} test`,
      typecheck: "node node_modules/typescript-7/bin/tsc -p projects",
    },
    dependencies: { [coursePackage]: course },
    // Otherwise, npm would put the newest types at the top, which are for a newer Node than the course needs.
    devDependencies: { "@types/node": manifestSchema.parse(ours).dependencies["@types/node"] },
    imports: Object.fromEntries(imports),
    ...inherited,
  })
}
