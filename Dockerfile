# One image for the node (the entrypoint) and the operator (`raft-operator` as the command).
# The base must be Debian or Ubuntu with Node.js 20.19 or newer, npm and glibc 2.34 or newer.
ARG NODE_IMAGE=docker.io/library/node:26-bookworm-slim

# All stages but the last run on the builder's own processor, and the last runs nothing, so an image
# for another processor needs no emulation.
FROM --platform=$BUILDPLATFORM ${NODE_IMAGE} AS packages
WORKDIR /app
COPY package.json package-lock.json ./
# No package gets to run a script: the binding's only looks whether its prebuilt binary fits, and the binary is loaded by that name at run time.
# The binding is an optional package, so npm would succeed even if it could not download it.
RUN npm ci --include=optional --ignore-scripts --no-audit --no-fund \
 && ls node_modules/rocksdb/binding.js

# RocksDB's binding, compiled on request, or where the package has no binary for the processor. This depends only on that package, so other changes do not repeat it.
FROM --platform=$BUILDPLATFORM ${NODE_IMAGE} AS binding
# What the compiler may use. `x86-64-v2` is for x86 processors without AVX2, which the prebuilt binary needs.
ARG PROCESSOR=""
# Releases set this, because the prebuilt binary is a debug build of RocksDB.
ARG COMPILE_ROCKSDB=""
WORKDIR /app
COPY scripts/rocksdb.mk scripts/
COPY --from=packages /app/node_modules/rocksdb node_modules/rocksdb
COPY --from=packages /app/node_modules/napi-macros node_modules/napi-macros
COPY --from=packages /app/node_modules/node-api-headers node_modules/node-api-headers
ARG TARGETARCH
RUN own=$(dpkg --print-architecture) target=${TARGETARCH:-$(dpkg --print-architecture)} \
 && case "$target" in arm64) cpu=aarch64 ;; *) cpu=x86-64 ;; esac \
 && mkdir -p node_modules/rocksdb/build/Release \
 && if [ -n "${PROCESSOR}${COMPILE_ROCKSDB}" ] || [ ! -d "node_modules/rocksdb/prebuilds/linux-$(echo "$target" | sed s/amd64/x64/)" ]; then \
      dpkg --add-architecture "$target" \
      && apt-get update -qq \
      && apt-get install -y -qq --no-install-recommends make "libzstd-dev:$target" "$([ "$own" = "$target" ] && echo g++ || echo "g++-$cpu-linux-gnu")" \
      && make --jobs=2 --file=scripts/rocksdb.mk "CXX=$(echo "$cpu" | tr - _)-linux-gnu-g++"; \
    fi

FROM packages AS build
COPY tsconfig.json tsconfig.build.json ./
COPY scripts/build.mjs scripts/
COPY src src
RUN npm run --silent build
ARG TARGETARCH
# The packages are installed again, because the checksums' binary is in a package for each processor.
RUN npm ci --omit=dev --include=optional --ignore-scripts --no-audit --no-fund \
      "--cpu=$(echo "${TARGETARCH:-$(dpkg --print-architecture)}" | sed s/amd64/x64/)" \
 && ls node_modules/rocksdb/binding.js \
 # Sources and other platforms' binaries of RocksDB, 46 of 54 MB; the licenses stay.
 && find node_modules/rocksdb -type f ! -iname '*license*' ! -iname 'copying*' ! -path '*/prebuilds/linux-*' ! -name '*.js' ! -name package.json -delete \
 && find node_modules/rocksdb -type d -empty -delete \
 && find node_modules -type f \( -name "*.map" -o -name "*.d.ts" -o -name "*.d.mts" -o -name "*.d.cts" \) -delete
# The uid is the one that the pods' security context names. The programs own nothing in the image and write only to the data folder.
RUN groupadd --gid 65532 raft \
 && useradd --uid 65532 --gid raft --home-dir /data --no-create-home --shell /usr/sbin/nologin raft \
 && mkdir -p /image/etc /image/usr/local/bin \
 && cp /etc/passwd /etc/group /image/etc/ \
 && install -d -o raft -g raft /image/data \
 && for program in raft-node raft-operator raftctl; do ln -s "/app/dist/cli/$program.js" "/image/usr/local/bin/$program"; done \
 && ln -s /app/dist/cli/raftctl.js /image/usr/local/bin/kubectl-raft

FROM ${NODE_IMAGE}
LABEL org.opencontainers.image.title="raftcluster" \
      org.opencontainers.image.description="A Raft node on RocksDB with the etcd v3 API, and the operator that runs clusters of it on Kubernetes" \
      org.opencontainers.image.licenses="Apache-2.0"
# Two pools of memory in place of eight for each processor: a loaded node is a tenth smaller.
# Ten threads for files in place of four: eight large values can be read from a slow disk at once.
ENV NODE_ENV=production MALLOC_ARENA_MAX=2 UV_THREADPOOL_SIZE=10
COPY --from=build /image /
COPY LICENSE package.json /app/
COPY --from=build /app/node_modules /app/node_modules
COPY --from=binding /app/node_modules/rocksdb/build/Release /app/node_modules/rocksdb/build/Release
# Scanners cannot tell that the binding contains RocksDB, unless this file says so.
COPY scripts/rocksdb.cdx.json /app/node_modules/rocksdb/
COPY --from=build /app/dist /app/dist
# The machines that new clusters may use, as in their label kubernetes.io/arch. Name them all if you build for several: `amd64,arm64`.
ARG TARGETARCH
ARG ARCHITECTURES=${TARGETARCH:-amd64}
ENV RAFT_DEFAULT_NODE_ARCHITECTURES=${ARCHITECTURES}
USER 65532:65532
WORKDIR /data
EXPOSE 2379 2380 2381 2382
ENTRYPOINT ["raft-node"]
