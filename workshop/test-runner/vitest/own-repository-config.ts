/** Vitest's configuration in a student's own repository. Unless a suite is named, it runs the student's tests. */
import { join } from "node:path"
import { defineConfig } from "vitest/config"
import { requireFittingFiles } from "../../course/own-repository/refresh.ts"
import { stateFolder, workRoot } from "../../lib/roots.ts"
import { forceRerunTriggers } from "../student-tests/project.ts"
import { chosen, studentProjects } from "./projects.ts"

requireFittingFiles()

const cacheDir = join(stateFolder, "vite") // by default, it is in node_modules
const names: readonly string[] = chosen.isDefault ? ["my-tests"] : chosen.projects
const projects = Object.entries(studentProjects).flatMap(([name, project]) =>
  names.includes(name) ? [{ ...project, cacheDir }] : [],
)

export const config = defineConfig({ root: workRoot, cacheDir, test: { forceRerunTriggers, projects } })
