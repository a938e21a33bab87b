# docker build -t counter:1 samples/counter
ARG RAFTCLUSTER_IMAGE=raftcluster:0.8.0
FROM ${RAFTCLUSTER_IMAGE}
COPY counter.js client.js /app/
# The operator adds the node's other arguments.
ENTRYPOINT ["raft-node", "--state-machine=/app/counter.js"]
