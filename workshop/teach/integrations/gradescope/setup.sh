#!/usr/bin/env bash
# Gradescope runs this once, when the autograder's image is built. See docs/teach/platforms.md.
set -euo pipefail
apt-get update
apt-get install -y --no-install-recommends nodejs npm # add python3 or golang-go if your students use them
npm install -g node@22 # the distribution's version is often too old
node -e 'const [major] = process.versions.node.split("."); if (Number(major) < 20) { console.error("Node.js 20.19 or later is required"); process.exit(1) }'
cd "${AUTOGRADER:-/autograder}/source"
npm ci --no-audit --no-fund
