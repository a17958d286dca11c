/** Project 5, without the projects that come after it. */
export { initialNode } from "#03-planning"
export { lead, step } from "#05-log-replication"
