/**
 * Finds every version of one project in an upload. A score may only be low if we have run all that could be the
 * student's work, so each file that looks like work ends up either in a version, or among what is unreadable.
 */
import { posix } from "node:path"
import { isGiven } from "../../../course/project-files.ts"
import { countStubs } from "../../../course/skeletons.ts"
import { stages, type Stage } from "../../../course/stages.ts"
import { hashFiles } from "../../../lib/files.ts"
import { memoize } from "../../../lib/memoize.ts"
import { clip, formatSome, oneLine } from "../../../lib/text/style.ts"
import { possibleFilesFor } from "../../../test-runner/compile/possible-files.ts"
import { limits } from "../../../test-runner/sandbox/graded-files.ts"
import type { ProjectFiles } from "../facts/facts.ts"
import { copiesOf, enclosingFolders, isForOurCode } from "./project-folders.ts"
import { withoutSourceMapLinks, type SubmittedFiles } from "./read-submission.ts"
import { isUnchanged, recognize, skeletonFilesOf } from "./recognize.ts"
import { maxNameBytes, maxShownPath } from "./unpack.ts"
import type { UploadContents } from "./upload-contents.ts"
import type { Unreadable } from "./upload.ts"
import { indexOf, isIn, usageOf } from "./used-files.ts"

interface Version {
  readonly files: ProjectFiles
  /** Describes a file that we have put in the place of another, for the instructor to approve. */
  readonly misplaced?: string | undefined
}

interface Versions {
  readonly versions: readonly Version[]
  readonly unreadable: readonly Unreadable[]
  readonly remarks: readonly string[]
}

/** A file that looks like a part of the project, but that no copy of the project uses. */
interface MisplacedFile {
  readonly path: string
  /** Where it seems to belong. */
  readonly place: string
  readonly bytes: Buffer
}

/** What becomes of the misplaced files. */
interface Placement {
  /** These become a part of the first copy. */
  readonly moved: readonly MisplacedFile[]
  /** Each of these gets a version of its own. */
  readonly tried: readonly MisplacedFile[]
  /** These are left to the instructor. */
  readonly untried: readonly MisplacedFile[]
}

/** Each copy costs a run of the suite. The files of any further ones count as misplaced. */
const maxCopies = 5

/** @param readCopy  reads the projects, taking them from the given folder if it has them */
export function versionsOf(
  stage: Stage,
  upload: UploadContents,
  readCopy: (parent: string | undefined) => SubmittedFiles,
): Versions {
  const parents = copiesOf(upload.files, stage).slice(0, maxCopies)
  const first = readCopy(undefined).files
  const others = parents.slice(1).map((parent) => readCopy(parent).files)
  const ignored = new Map([undefined, ...parents.slice(1)].flatMap((parent) => [...readCopy(parent).ignored]))
  const copies = [first, ...others]
  const misplaced = findMisplaced(stage, upload, copies)

  const isAbsent = parents.length === 0 && misplaced.length === 0 && !first.has(indexOf(stage))
  if (isAbsent) return { versions: [], unreadable: unreadableWithoutProject(upload), remarks: [] }

  const plan = planPlacement(stage, misplaced, copies)
  const placed = withFiles(first, plan.moved)
  const hasOnlyLooseFiles = parents.length === 0 && upload.unreadable.length === 0
  const main = hasOnlyLooseFiles ? withRestOfSkeleton(stage, placed) : placed

  const ofCopies = [main, ...others].map((files) => ({ files, misplaced: describeOurFolder(stage, parents) }))
  const alternatives = plan.tried.map((file) => alternativeWith(main, file))
  const candidates = [...ofCopies, ...alternatives]

  return {
    versions: candidates.filter(({ files }) => files.has(indexOf(stage))),
    unreadable: unreadableWithProject(stage, upload, candidates, plan.untried, ignored),
    remarks: [...describeCopies(stage, parents), ...describePlacement(plan)].map(oneLine),
  }
}

function planPlacement(stage: Stage, misplaced: readonly MisplacedFile[], copies: readonly ProjectFiles[]): Placement {
  // A file whose place is empty, and that has no rival for it, can only belong there.
  const isEmpty = (place: string): boolean => copies.every((files) => !files.has(place))
  const isOnlyFor = memoize((place: string) => misplaced.filter((file) => file.place === place).length === 1)
  const moved = misplaced.filter(({ place }) => isEmpty(place) && isOnlyFor(place))

  // A single rival is tried, so that a backup such as `old.ts` raises no question unless it is better.
  const rivals = misplaced.filter((file) => !moved.includes(file) && !isUnchanged(stage, file.bytes))
  const hasOneAlternative = rivals.length === 1 && copies.length === 1
  return hasOneAlternative ? { moved, tried: rivals, untried: [] } : { moved, tried: [], untried: rivals }
}

function describePlacement({ moved, tried, untried }: Placement): readonly string[] {
  const rivals = [...tried, ...untried]
  return [...moved.map(({ path, place }) => `${path} was graded as ${place}`), ...rivals.map(describeMisplaced)]
}

function alternativeWith(main: ProjectFiles, file: MisplacedFile): Version {
  return { files: withFiles(main, [file]), misplaced: oneLine(describeMisplaced(file)) }
}

/** Moves files to their places. Whatever imported one by its old name then lacks it. */
function withFiles(files: ProjectFiles, moved: readonly MisplacedFile[]): ProjectFiles {
  const others = [...files].filter(([, bytes]) => !moved.some((file) => file.bytes.equals(bytes)))
  return new Map([...others, ...moved.map(({ place, bytes }) => [place, bytes] as const)])
}

/** A student may upload just the files that they have written. This adds those in which nothing has to be written. */
function withRestOfSkeleton(stage: Stage, files: ProjectFiles): ProjectFiles {
  if (usageOf(stage, files).missing.length === 0) return files

  const rest = skeletonFilesOf(stage).filter(
    ({ path, text }) => isIn(path, stage) && !isGiven(path) && (path.includes("/optional/") || countStubs(text) === 0),
  )
  return new Map([...rest.map(({ path, text }) => [path, Buffer.from(text)] as const), ...files])
}

const describeMisplaced = ({ path, place }: MisplacedFile): string =>
  `${path} looks like a version of ${place}, but is not in its place`

function describeOurFolder({ name }: Stage, [parent = ""]: readonly string[]): string | undefined {
  return isForOurCode(parent) ? oneLine(`the only copy is in ${parent}${name}, and may be the course's own`) : undefined
}

function describeCopies({ name }: Stage, parents: readonly string[]): readonly string[] {
  if (parents.length < 2) return []
  return [`${formatSome(parents.map((parent) => parent + name))} were each graded, and the best one counts`]
}

/** A name without what browsers, Canvas and people add to it, as in `util (1).ts`, `util-2.ts` or `util.ts.txt`. */
function stemOf(path: string): string {
  const [stem = ""] = posix.basename(path).toLowerCase().split(".")
  return stem.replace(/( ?\(\d+\)|[ -]\d+|( -)? copy( \d+)?)$/, "")
}

function findMisplaced(
  stage: Stage,
  upload: UploadContents,
  copies: readonly ProjectFiles[],
): readonly MisplacedFile[] {
  const used = copies.flatMap((files) => [...usageOf(stage, files).used])
  const seen = new Set(used.map(([, bytes]) => String(bytes)))
  const skeleton = skeletonFilesOf(stage).map(({ path }) => path)

  // In reverse, so that the first of two files with the same stem counts.
  const places = used.map(([place]) => place).filter((place) => isIn(place, stage))
  const placeByStem = new Map(places.toReversed().map((place) => [stemOf(place), place]))

  // No skeleton shows what a student's own helper looks like, so another version of it is recognized by its name.
  function namesakeOf(path: string): string | undefined {
    const isOfOtherProject = stages.some(({ name }) => name !== stage.name && path.includes(name))
    if (isOfOtherProject || !/(?<!\.test)\.[cm]?ts(\.\w+)?$/i.test(path)) return undefined
    return placeByStem.get(stemOf(path))
  }

  const misplaced: MisplacedFile[] = []
  for (const { path, size, read, resembles } of upload.files) {
    if (read === null || size > limits.bytesPerFile) continue

    const place = resembles === undefined ? namesakeOf(path) : skeleton.find((each) => each === resembles)
    if (place === undefined || isGiven(place)) continue

    const bytes = withoutSourceMapLinks(read())
    if (!seen.has(String(bytes))) misplaced.push({ path, place, bytes })
    seen.add(String(bytes))
  }

  return misplaced
}

function unreadableWithProject(
  stage: Stage,
  upload: UploadContents,
  versions: readonly Version[],
  untried: readonly MisplacedFile[],
  ignored: SubmittedFiles["ignored"],
): readonly Unreadable[] {
  const onlyVersion = versions.length === 1 ? versions[0] : undefined
  const besideSkeleton = onlyVersion ? unreadableBesideSkeleton(stage, onlyVersion.files, upload) : []
  const unplaced = untried.map((file) => ({ reason: describeMisplaced(file), evidence: file.bytes }))
  const gaps = versions.flatMap(({ files }) => [...gapsIn(stage, files, ignored), ...unwritableIn(files)])

  return [...upload.unreadable, ...besideSkeleton, ...unplaced, ...gaps]
}

/** Finds what keeps a version from being the whole project: files that are missing, damaged or mixed up. */
function gapsIn(stage: Stage, files: ProjectFiles, ignored: SubmittedFiles["ignored"]): readonly Unreadable[] {
  const { used, missing } = usageOf(stage, files)
  const evidence = hashFiles(used)
  const gaps: Unreadable[] = missing.map((path) => ({ reason: describeMissing(path, ignored), evidence }))
  if (files.get(indexOf(stage))?.length === 0) gaps.push({ reason: `${indexOf(stage)} is empty`, evidence })

  for (const [path, bytes] of used) {
    const isInSkeleton = skeletonFilesOf(stage).some((file) => file.path === path)
    const place = isInSkeleton ? (recognize(path, String(bytes)) ?? path) : path

    if (bytes.includes(0)) gaps.push({ reason: `${path} is damaged, or is not text in UTF-8`, evidence: bytes })
    else if (place !== path) gaps.push({ reason: `the file taken for ${path} looks like ${place}`, evidence: bytes })
  }

  return gaps
}

function describeMissing(path: string, ignored: SubmittedFiles["ignored"]): string {
  const [why] = possibleFilesFor(path).flatMap((file) => ignored.get(file) ?? [])
  return why === undefined ? `${path} is needed, but was not found` : `${path} is needed, but was ignored: ${why}`
}

/** An archive can have files that no disk can. The grader could not write them, and so could not run the others. */
function unwritableIn(files: ProjectFiles): readonly Unreadable[] {
  const folders = new Set([...files.keys()].flatMap(enclosingFolders))

  return [...files].flatMap(([path, evidence]) => {
    if (folders.has(`${path}/`)) return [{ reason: `${path} is both a file and a folder`, evidence }]

    const isTooLong = path.split("/").some((name) => Buffer.byteLength(name) > maxNameBytes)
    return isTooLong ? [{ reason: `${clip(path, maxShownPath)} has a name that is too long`, evidence }] : []
  })
}

/**
 * Whoever hands in an untouched skeleton and something else has probably put their work in the latter. That does not
 * hold for a clone, which has every skeleton from the start, and many other files.
 */
function unreadableBesideSkeleton(stage: Stage, files: ProjectFiles, upload: UploadContents): readonly Unreadable[] {
  const own = [...usageOf(stage, files).used].filter(([path]) => !isGiven(path))
  const isUntouched = own.every(([, bytes]) => isUnchanged(stage, bytes))
  const isClone = upload.files.some(({ path }) => posix.basename(path) === "package.json")
  if (!isUntouched || isClone) return []

  const isExpected = /(^|\/)(\.|projects\/|\d\d-[\w-]+\/|README\.md$|index\.ts$)/
  const others = upload.files.filter(({ path, resembles }) => resembles === undefined && !isExpected.test(path))
  if (others.length === 0) return []

  const reason = `the project is untouched, and the work may be in ${formatSome(others.map(({ path }) => path))}`
  return [{ reason, evidence: others.map(({ size }) => size).join() }]
}

/** A project is known to be absent only if the upload is empty, or if all of it was read and it has other projects. */
function unreadableWithoutProject({ files, unreadable, isEmpty }: UploadContents): readonly Unreadable[] {
  const hasOtherProject = stages.some((stage) => copiesOf(files, stage).length > 0)
  if (unreadable.length > 0 || isEmpty || hasOtherProject) return unreadable

  const names = files.length === 0 ? "the upload" : formatSome(files.map(({ path }) => path))
  return [{ reason: `the project was not found in ${names}`, evidence: files.map(({ size }) => size).join() }]
}
