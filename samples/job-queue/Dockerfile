# docker build -t job-queue:1 samples/job-queue
ARG RAFTCLUSTER_IMAGE=raftcluster:0.8.0
FROM ${RAFTCLUSTER_IMAGE}
COPY queue.js worker.js /app/
# The operator adds the node's other arguments.
ENTRYPOINT ["raft-node", "--state-machine=/app/queue.js"]
