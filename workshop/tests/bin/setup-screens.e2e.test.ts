/** Pins what the command says on a computer that is not set up like ours. */
import { spawnSync } from "node:child_process"
import { cpSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { courseRoot } from "../../lib/roots.ts"
import { makeFolder } from "../helpers/folder.ts"

describe("a wrong setup is refused, with what to do about it", () => {
  const manifest = { type: "module", engines: { node: ">=20.19" }, dependencies: { commander: "14.0.3" } }
  const lockfileFor = (dependencies: object): string => JSON.stringify({ packages: { "": { dependencies } } })
  const finished = { "node_modules/.package-lock.json": "{}" }
  const installed = {
    ...finished,
    "node_modules/commander/package.json": '{ "version": "14.0.3" }',
  }

  function run(script: string, files: Readonly<Record<string, string>>, env: NodeJS.ProcessEnv = {}) {
    const folder = makeFolder({
      "package.json": JSON.stringify(manifest),
      "package-lock.json": lockfileFor(manifest.dependencies),
      ...files,
    })
    cpSync(join(courseRoot, "workshop/bin"), join(folder, "workshop/bin"), { recursive: true })

    const { status, stderr } = spawnSync(process.execPath, [join(folder, "workshop/bin", script)], {
      env,
      encoding: "utf8",
    })

    return { status, lines: stderr.replace(process.versions.node, "VERSION").trimEnd().split("\n") }
  }

  test.each([
    ["Node is too old", { "package.json": JSON.stringify({ engines: { node: ">=99.1" }, type: "module" }) }],
    ["no package is installed", {}],
    ["pnpm has installed the packages", { ...installed, "node_modules/.modules.yaml": "" }],
    ["yarn has installed the packages", { ...installed, "node_modules/.yarn-integrity": "" }],
    ["the installation was interrupted", { "node_modules/commander/index.js": "", "node_modules/eslint/index.js": "" }],
    ["a package is damaged", { ...installed, "node_modules/commander/package.json": '{ "vers' }],
    ["a package has another version", { ...installed, "node_modules/commander/package.json": "{}" }],
    ["the packages are for another system", installed],
    [
      "package.json has been replaced, but not the lockfile",
      {
        ...finished,
        "package-lock.json": lockfileFor({ commander: "14.0.2" }),
        "node_modules/commander/package.json": '{ "version": "14.0.2" }',
      },
    ],
  ])("%s", (_, files) => {
    const refusal = run("workshop.js", files)

    expect(refusal).toEqual({ status: 2, lines: [expect.any(String)] })
    expect(refusal.lines[0]).toMatchSnapshot()
    expect(run("before-test.js", files)).toEqual(refusal)
  })

  test("a package.json that lacks an import", () => {
    const imports = { "#suite": "./workshop/suite/index.ts", "#host/*": "./workshop/host/node/*.ts" }
    const { status, lines } = run("workshop.js", { "package.json": JSON.stringify({ ...manifest, imports }) })

    expect(status).toBe(2)
    expect(lines[0]).toMatchSnapshot()
    expect(lines.slice(-2)).toEqual(["  git checkout FETCH_HEAD -- package.json package-lock.json", "  npm ci"])
  })

  test("npm test without the development packages", () => {
    const { lines } = run("before-test.js", installed, { ESBUILD_BINARY_PATH: "esbuild" })
    expect(lines).toEqual([expect.stringContaining("npm ci --include=dev")])
  })

  test("only npm may install the packages", () => {
    const install = (agent: string) => run("preinstall.js", {}, { npm_config_user_agent: agent })

    expect(install("npm/11.0.0 node/v22.1.0").status).toBe(0)

    const { status, lines } = install("pnpm/10.2.0 npm/? node/v22.1.0")
    expect(status).not.toBe(0)
    expect(lines).toMatchSnapshot()
  })
})
