# Runs each shard of `.ci/run --full` on a machine of its own: every night, and before a release.
name: Full run
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  audit:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      # Development packages count too, because the build bundles some of them.
      - run: npm audit --package-lock-only --include=dev --audit-level=high
  list:
    runs-on: ubuntu-24.04
    outputs:
      shards: ${{ steps.list.outputs.shards }}
    steps:
      - uses: actions/checkout@v6
      - id: list
        run: |
          shards=$(.ci/run --list --json)
          echo "shards=$shards" >>"$GITHUB_OUTPUT"
  shard:
    needs: list
    name: ${{ matrix.shard }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(needs.list.outputs.shards) }}
    steps:
      - uses: actions/checkout@v6
        with:
          # The upgrade tests build released versions from the history.
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
      - name: Trust Debian's archive, from which the test cluster builds its base image
        run: sudo apt-get update -qq && sudo apt-get install -y -qq debian-archive-keyring
      - name: Run the shard
        env:
          SHARD: ${{ matrix.shard }}
        run: sudo --set-home env "PATH=$PATH" .ci/run --full "$SHARD"
      - name: Keep the logs of a failed round of trouble
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.shard }}
          path: .e2e/
          include-hidden-files: true
          if-no-files-found: ignore
