/** The two temporary folders of a sandboxed process: the one that it works in, and the one with what we give it. */
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, statSync, symlinkSync } from "node:fs"
import { tmpdir } from "node:os"
import { basename, dirname, join } from "node:path"
import { writeFile } from "#host/files"
import { courseRoot } from "../../lib/roots.ts"
import type { Link } from "./bubblewrap.ts"
import type { Sandbox } from "./sandbox.ts"

/**
 * What a suite reads of the repository while it loads: planted bugs, cached Rafts, and the sources that tell whether
 * the cache is up to date. It is never the whole repository, which usually has the course folder in it.
 */
const readWhileLoading = [
  "projects",
  "solutions",
  "tests",
  "workshop",
  ".workshop/bundles",
  "package.json",
  "package-lock.json",
]

export class SandboxFiles {
  /** The process's working folder. It is outside the repository because the path of a socket must be short. */
  readonly folder = realpathSync(mkdtempSync(join(tmpdir(), "workshop-sandbox-")))
  /** A read-only folder, which the process takes for the repository and for the course folder. */
  readonly #inputs = `${this.folder}-inputs`
  readonly #bugs = join(this.#inputs, "bugs")
  readonly #data = join(this.#inputs, "data")
  /** A copy of the program. A suite's has the private tests in it. */
  readonly program = join(this.#inputs, "program.mjs")
  /** All that the process can read outside its working folder. */
  readonly readable: readonly string[]
  /** The parts of the repository that appear among the inputs: as mounts in bubblewrap, or else as symbolic links. */
  readonly links: readonly Link[]

  constructor({ bubblewrap, readable, suite }: Sandbox, program: string) {
    mkdirSync(this.#inputs, { mode: 0o700 })
    copy(program, this.program)

    const packages = realpathSync(join(courseRoot, "node_modules"))
    symlinkSync(packages, join(this.#inputs, "node_modules"))
    this.readable = [this.#inputs, packages, ...readable]

    const names = suite ? readWhileLoading.filter((name) => existsSync(join(courseRoot, name))) : []
    this.links = names.map((name) => ({ target: join(courseRoot, name), path: join(this.#inputs, name) }))
    this.links.forEach(bubblewrap ? makeMountPoint : makeSymbolicLink)

    for (const file of suite?.bugFiles ?? []) copy(file, join(this.#bugs, basename(file)))

    // A test's own folder is a real path, but from there it may reach its data through a symbolic link.
    for (const file of suite?.dataFiles ?? []) {
      const folders = new Set([dirname(file), realpathSync(dirname(file))])
      for (const folder of folders) copy(file, join(this.#data, folder, basename(file)))
    }
  }

  /** The process's environment variables. None of ours are inherited. */
  get environment(): NodeJS.ProcessEnv {
    return {
      TMPDIR: this.folder,
      HOME: this.folder,
      WORKSHOP_ROOT: this.#inputs,
      WORKSHOP_PRIVATE: this.#inputs,
      WORKSHOP_PRIVATE_DATA: this.#data,
    }
  }

  /**
   * Takes away the program, the private bugs and the repository. A mount point is empty on our side, and when we remove
   * it, Linux detaches the mount in the sandbox: see mount_namespaces(7).
   */
  removeSources(): void {
    for (const path of [this.program, this.#bugs, ...this.links.map((link) => link.path)]) remove(path)
  }

  removeAll(): void {
    remove(this.#inputs)
    remove(this.folder)
  }
}

function copy(from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true })
  copyFileSync(from, to)
}

function makeMountPoint({ target, path }: Link): void {
  if (statSync(target).isDirectory()) mkdirSync(path, { recursive: true })
  else writeFile(path, "")
}

function makeSymbolicLink({ target, path }: Link): void {
  mkdirSync(dirname(path), { recursive: true })
  symlinkSync(target, path)
}

function remove(path: string): void {
  rmSync(path, { recursive: true, force: true, maxRetries: 3 }) // a killed process may be finishing a write
}
