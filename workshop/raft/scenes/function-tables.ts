/** A feature lists its functions in three tables. The lab names a table if it can't tell which function is at fault. */
export const tables = ["guards", "handlers", "triggers"] as const

export const tableName = (table: (typeof tables)[number], project: number): string =>
  `the ${table} of project ${project}`
