/** The name under which `LocatedFunctions` has the file with a project's rules of Raft. The lab shows it as it is. */
export const projectFileName = (project: number): string => `your project ${project}`
