# Publishes a version when its tag, such as v0.8.0, is pushed: `npm run release`, then signatures and
# provenance. `config.registry` in package.json names the place; the login is for ghcr.io.
name: Release
on:
  push:
    tags: ["v*"]

# Each job asks for its own permissions. The jobs that can publish or sign use only GitHub's actions,
# and build their tools with Go, which checks each module against its public checksum database.
permissions: {}

concurrency: release

jobs:
  full:
    uses: ./.github/workflows/full.yml
    permissions:
      contents: read
  release:
    needs: full
    runs-on: ubuntu-24.04
    # This job runs the code of npm packages, so it cannot sign.
    permissions:
      contents: write
      packages: write
    outputs:
      registry: ${{ steps.package.outputs.registry }}
      image: ${{ steps.published.outputs.raftcluster }}
      chart: ${{ steps.published.outputs.raft-operator }}
      checksums: ${{ steps.published.outputs.checksums }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - name: Build Helm and Syft
        run: |
          export GOBIN="$RUNNER_TEMP/bin"
          go install helm.sh/helm/v3/cmd/helm@v3.19.0
          go install github.com/anchore/syft/cmd/syft@v1.44.0
          echo "$GOBIN" >>"$GITHUB_PATH"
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
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          earlier=$(gh release list --limit=1 --exclude-drafts --json=tagName --jq=length)
          options=()
          if [ "$earlier" = 0 ]; then
            options+=(--first-release)
          fi
          npm run release -- --github "$GITHUB_REPOSITORY" "${options[@]}"
      - name: Find the digests of what was published
        id: published
        env:
          REGISTRY: ${{ steps.package.outputs.registry }}
          VERSION: ${{ steps.package.outputs.version }}
        run: |
          set -o pipefail
          for name in raftcluster charts/raft-operator; do
            digest=sha256:$(skopeo inspect --raw "docker://$REGISTRY/$name:$VERSION" | sha256sum | cut -d' ' -f1)
            echo "$(basename "$name")=$digest" >>"$GITHUB_OUTPUT"
          done
          checksums=$(find release -mindepth 2 -maxdepth 2 -type f -execdir sha256sum {} + | sed 's|  \./|  |')
          printf 'checksums<<END\n%s\nEND\n' "$checksums" >>"$GITHUB_OUTPUT"
  sign:
    needs: release
    runs-on: ubuntu-24.04
    permissions:
      packages: write
      id-token: write
      attestations: write
    steps:
      - name: Sign the image and the chart
        env:
          GH_TOKEN: ${{ secrets.GITHUB_TOKEN }}
          REGISTRY: ${{ needs.release.outputs.registry }}
          IMAGE: ${{ needs.release.outputs.image }}
          CHART: ${{ needs.release.outputs.chart }}
          CHECKSUMS: ${{ needs.release.outputs.checksums }}
        run: |
          GOBIN="$RUNNER_TEMP" go install github.com/sigstore/cosign/v3/cmd/cosign@v3.1.1
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          "$RUNNER_TEMP/cosign" sign --yes "$REGISTRY/raftcluster@$IMAGE" "$REGISTRY/charts/raft-operator@$CHART"
          echo "$CHECKSUMS" >checksums.txt
      - uses: actions/attest-build-provenance@v4
        with:
          subject-name: ${{ needs.release.outputs.registry }}/raftcluster
          subject-digest: ${{ needs.release.outputs.image }}
          push-to-registry: true
      - uses: actions/attest-build-provenance@v4
        with:
          subject-name: ${{ needs.release.outputs.registry }}/charts/raft-operator
          subject-digest: ${{ needs.release.outputs.chart }}
          push-to-registry: true
      - uses: actions/attest-build-provenance@v4
        with:
          subject-checksums: checksums.txt
