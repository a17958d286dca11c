# Publishes the documentation and the lab to GitHub Pages. To enable it, choose "GitHub Actions" as the source in the
# repository's settings, under Pages. Until then, this job is skipped.
name: site
on:
  push:
    branches: [main]

permissions:
  contents: read
  pages: write
  id-token: write

concurrency:
  group: pages

jobs:
  whose:
    if: github.event.repository.has_pages
    uses: ./.github/workflows/whose.yml

  publish:
    needs: whose
    if: needs.whose.outputs.isCourse == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 24
          cache: npm
      - run: npm ci --no-fund --no-audit
      - run: npm run docs
      - uses: actions/upload-pages-artifact@v5
        with:
          path: .workshop/site
      - id: deploy
        uses: actions/deploy-pages@v5
