# Untested: this has never run on GitHub. Versions are pinned, so updates come only from here: one pull request a month
# for the small ones.
version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    groups:
      small:
        update-types: [minor, patch]
    ignore:
      # The types are those of the oldest Node that we support.
      - dependency-name: "@types/node"
        update-types: [version-update:semver-major]
      # Version 6 stays until typescript-eslint supports version 7, which is installed as typescript-7.
      - dependency-name: typescript
        update-types: [version-update:semver-major]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
