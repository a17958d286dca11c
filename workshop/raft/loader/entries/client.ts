/** Project 10's client, without its server. */
export { connectCluster } from "#10-the-system"
