/** A feature lists its functions in three tables. The lab names a table if it can't tell which function is at fault. */
import type { TableKind } from "../../test-runner/student-code/features.ts"

export const tableName = (table: TableKind, project: number): string => `the ${table} of project ${project}`

/** Stands in for a table in code that has none, such as a project in Python or Go. */
export const stepName = (project: number): string => `the step of project ${project}`
