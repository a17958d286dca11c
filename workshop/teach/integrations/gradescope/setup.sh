#!/usr/bin/env bash
# Gradescope runs this once, when the autograder's image is built. See docs/teach/platforms.md.
set -euo pipefail
apt-get update
apt-get install -y --no-install-recommends nodejs npm # add python3 or golang-go if your students use them

# The distribution's Node is often too old, and its npm may not find its own modules under another Node. So we use them
# only to install a newer pair. Without --force, an old Node would refuse the new npm, which it never has to run.
npm install --global --force node@24 npm@11
hash -r

cd "${AUTOGRADER:-/autograder}/source"
npm ci --no-audit --no-fund --engine-strict
