# Publishes a version when its tag, such as v0.6.0, is pushed: `npm run release`, then signatures and
# provenance. `config.registry` in package.json names the place; the login is for ghcr.io.
name: Release
on:
  push:
    tags: ["v*"]

permissions:
  contents: write
  packages: write
  id-token: write
  attestations: write

concurrency: release

jobs:
  full:
    uses: ./.github/workflows/full.yml
    permissions:
      contents: read
  release:
    needs: full
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
        with:
          # The notes are made from the commits since the last tag.
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - uses: azure/setup-helm@v4
      - uses: anchore/sbom-action/download-syft@v0
        id: syft
      - uses: sigstore/cosign-installer@v3
      - name: Check the tag, and find the registry
        id: package
        run: |
          version=$(node --print 'require("./package.json").version')
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::the tag is $GITHUB_REF_NAME, and package.json has version $version"
            exit 1
          fi
          registry=$(node --print 'require("./package.json").config?.registry ?? ""')
          if [ -z "$registry" ]; then
            echo "::error::package.json names no registry: see docs/developing.md"
            exit 1
          fi
          printf 'version=%s\nregistry=%s\n' "$version" "$registry" >>"$GITHUB_OUTPUT"
      - uses: docker/login-action@v3
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ secrets.GITHUB_TOKEN }}
      - run: npm ci
      - name: Test RocksDB as the image will have it
        run: |
          sudo apt-get update -qq
          sudo apt-get install -y -qq libzstd-dev
          npm run build:rocksdb
          npm run build
          npx vitest run test/unit/storage test/integration/storage test/integration/damage
      - name: Publish
        env:
          GH_TOKEN: ${{ secrets.GITHUB_TOKEN }}
          SYFT: ${{ steps.syft.outputs.cmd }}
        run: |
          PATH="$(dirname "$SYFT"):$PATH"
          earlier=$(gh release list --limit=1 --exclude-drafts --json=tagName --jq=length)
          options=()
          if [ "$earlier" = 0 ]; then
            options+=(--first-release)
          fi
          npm run release -- --github "$GITHUB_REPOSITORY" "${options[@]}"
      - name: Sign the image and the chart
        id: signed
        env:
          REGISTRY: ${{ steps.package.outputs.registry }}
          VERSION: ${{ steps.package.outputs.version }}
        run: |
          set -o pipefail
          for name in raftcluster charts/raft-operator; do
            digest=sha256:$(skopeo inspect --raw "docker://$REGISTRY/$name:$VERSION" | sha256sum | cut -d' ' -f1)
            cosign sign --yes "$REGISTRY/$name@$digest"
            echo "$(basename "$name")=$digest" >>"$GITHUB_OUTPUT"
          done
      - uses: actions/attest-build-provenance@v2
        with:
          subject-name: ${{ steps.package.outputs.registry }}/raftcluster
          subject-digest: ${{ steps.signed.outputs.raftcluster }}
          push-to-registry: true
      - uses: actions/attest-build-provenance@v2
        with:
          subject-name: ${{ steps.package.outputs.registry }}/charts/raft-operator
          subject-digest: ${{ steps.signed.outputs.raft-operator }}
          push-to-registry: true
      - uses: actions/attest-build-provenance@v2
        with:
          subject-path: release/*/*
