/** All changes to Raft's rules that the question "Unsafe, slow or harmless?" can ask about. */
import type { RuleChange } from "./change.ts"
import { consensus } from "./consensus.ts"
import { elections } from "./elections.ts"
import { log } from "./log.ts"
import { replication } from "./replication.ts"

export const changes: readonly RuleChange[] = [...log, ...replication, ...consensus, ...elections]
