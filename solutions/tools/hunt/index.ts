// What `workshop hunt` and `workshop simulate` load: short runs of project 9's simulator, which a nemesis attacks.

export { hunt } from "./hunt.ts"
export { swarmNemesis } from "./swarm-nemesis.ts"
