/** What students must not see of the tickets that end projects 7, 8 and 10. `workshop hunt` loads this as a bundle. */
export { fiveRafts } from "./five-rafts.ts"
export { slowCluster } from "./slow-cluster.ts"
export { theirMistakes } from "./their-mistakes.ts"
