#!/bin/bash
# Runs a course's submissions on a Slurm cluster. See docs/teach/large-classes.md.
# Submit it from your clone of the workshop, which the nodes must see at the same path, as they must the course folder:
#   sbatch --wait workshop/teach/integrations/slurm/grade.sbatch [COURSE]
# To use another number of tasks, add --array=1-N.
#SBATCH --job-name=raft-grade
#SBATCH --array=1-8
#SBATCH --cpus-per-task=1
#SBATCH --mem-per-cpu=3G
#SBATCH --time=4:00:00
#SBATCH --output=raft-grade-%A-%a.log
set -euo pipefail

# The number of shards is the highest index, so that the array must begin at 1.
node workshop/bin/workshop.js grade --course "${1:-course}" --jobs "$SLURM_CPUS_PER_TASK" \
  --shard "$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_MAX"
