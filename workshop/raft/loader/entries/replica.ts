/** Project 10's replica, without its server. */
export { initialNode } from "#03-planning"
export { handle, startReplica } from "#10-the-system"
