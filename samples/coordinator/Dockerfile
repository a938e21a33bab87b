# docker build -t coordinator:1 samples/coordinator
ARG RAFTCLUSTER_IMAGE=raftcluster:0.8.0
FROM ${RAFTCLUSTER_IMAGE}
# Files in /app can import the image's own copy of the package raftcluster.
COPY coordinator.ts consumer.ts /app/
# The operator adds the node's other arguments.
ENTRYPOINT ["raft-node", "--state-machine=/app/coordinator.ts"]
