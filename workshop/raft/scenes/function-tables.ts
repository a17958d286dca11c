/** A feature lists its functions in three tables. The lab names a table if it can't tell which function is at fault. */
export const tables = ["guards", "handlers", "triggers"] as const

export const tableName = (table: (typeof tables)[number], project: number): string =>
  `the ${table} of project ${project}`

/** Stands in for a table in code that has none, such as a project in Python or Go. */
export const stepName = (project: number): string => `the step of project ${project}`
