version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    # A compromised version is usually withdrawn within days. Security updates do not wait.
    cooldown:
      default-days: 7
    groups:
      compatible:
        update-types: [minor, patch]
    ignore:
      # docs/decisions/storage.md says what an update of RocksDB's binding must check.
      - dependency-name: rocksdb
      - dependency-name: "@nxtedition/rocksdb"
      # Later versions of these, or of their dependencies, do not support Node.js 20.
      - dependency-name: pino-pretty
      - dependency-name: "@azure/*"
      - dependency-name: fast-check
        update-types: ["version-update:semver-major"]
      - dependency-name: google-auth-library
        update-types: ["version-update:semver-major"]
      - dependency-name: "*vitest*"
        update-types: ["version-update:semver-major"]
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]
      - dependency-name: undici
        update-types: ["version-update:semver-major"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ["*"]
