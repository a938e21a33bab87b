# Lets a parent chart turn this chart off with `condition: raft-operator.enabled`. It has no other effect.
enabled: true

image:
  # The image's name without its tag. The operator and the members use the same image.
  repository: raftcluster
  # The image's tag, its digest (`sha256:...`), or both as `TAG@sha256:...`. If empty, the chart's appVersion is used, with `_` in place of `+`.
  tag: ""
  # When the image is pulled, as for any container.
  pullPolicy: IfNotPresent
# Secrets with registry credentials for the operator's own image. For clusters, set spec.imagePullSecrets.
imagePullSecrets: []

# The image of new clusters without spec.image. If empty, they get the operator's own image. Existing clusters keep their image, so a change restarts no pod.
defaultNodeImage: ""

# Number of operator pods. The pod that holds the Lease is active, and the others stand by. With a single pod, the loss of its Kubernetes node
# would leave the clusters without an operator for minutes.
replicaCount: 2

# Namespaces to watch, with a Role in each. A namespace that does not exist yet gets its Role from the next `helm upgrade`. If empty, all namespaces are watched, with a ClusterRole.
watchNamespaces: []

# Hosts beside Azure's and Google's own to which the pods of backups may send their tokens, each as `HOST` or `HOST:PORT`. Whoever runs such a host can use these tokens, so list only your own gateways. A change replaces the pods of the continuous backups at Azure and Google.
tokenHosts: []

crds:
  # Install the custom resource definitions (CRDs) with the chart. They stay after `helm uninstall`, because their removal would delete every cluster. If Helm reports `invalid ownership metadata`, take them over with `--take-ownership`, or set `false` to leave them to the release that owns them. If Helm 4 reports a conflict, add `--force-conflicts`.
  install: true

rbac:
  # Create the roles that the operator needs, and bind them to its service account.
  create: true
  # Extend the built-in roles view, edit and admin to RaftClusters, RaftBackups, RaftUsers and RaftMirrors.
  aggregateToDefaultRoles: true

serviceAccount:
  # Create a service account for the operator. If false, the account `name` is used, which must exist.
  create: true
  # The account's name. If empty, it is the release's full name, or `default` if `create` is false.
  name: ""
  # Annotations of the service account.
  annotations: {}

networkPolicy:
  # Create a NetworkPolicy for the operator's pods, which then accept connections only to port 8080.
  enabled: false
  # Who can connect to port 8080, written like `from` in a NetworkPolicy. If empty, everybody can. Probes can always connect.
  metricsFrom: []

metrics:
  # Require a bearer token for the operator's `/metrics`, which name all RaftUsers. The token's user must be allowed to `get` that path. This creates two ClusterRoles, even with `watchNamespaces`: one lets the operator verify tokens, and the other permits reading the metrics. Set this to false if you may not create ClusterRoles. The chart's ServiceMonitor gets its own token with that permission. If you scrape in another way, bind the second role to the scraper's ServiceAccount. If `rbac.create` is false, you must grant both permissions yourself, and the ServiceMonitor sends the token of Prometheus.
  authentication: true

# Resources for the Prometheus operator and Grafana, as in kube-prometheus-stack. The monitors and the rule need the CRDs of the Prometheus operator.
monitoring:
  # Create PodMonitors for the members, continuous backups and mirrors of all clusters.
  podMonitor: false
  # Create a ServiceMonitor for the operator.
  serviceMonitor: false
  # Create a PrometheusRule with the alerts.
  prometheusRule: false
  # Create a ConfigMap with a Grafana dashboard.
  dashboard: false
  # Additional labels of the PodMonitors, the ServiceMonitor and the PrometheusRule, by which your Prometheus selects them, for example `release: kube-prometheus-stack`.
  labels: {}
  # Labels of the ConfigMap, by which Grafana's sidecar selects it.
  dashboardLabels:
    grafana_dashboard: "1"
  # The base URL of your copy of this repository, which the alerts use for their links to the manual, for example `https://git.example.com/raftcluster/blob/main/`.
  manualURL: ""

# The lowest level of the messages that the operator logs.
logLevel: info
# The number of clusters that the operator reconciles at the same time.
workers: 4
# How long one member must run with a new pod template before the others follow, unless a cluster sets `spec.rollout.canarySeconds`. With 0, changes wait for nothing and are never taken back.
canarySeconds: 120
# The most clusters that roll out one image at the same time. One cluster begins, and each success admits one more.
rolloutsMax: 20

# Additional environment variables of the operator, as in a container's `env`.
extraEnv: []

# Requests and limits of the operator's container. To remove one of them, set it to `null`, as in `resources.limits.memory: null`.
resources:
  requests:
    cpu: 50m
    memory: 128Mi
  limits:
    memory: 384Mi

# Security context of the operator's pods. On OpenShift, set `runAsUser` and `runAsGroup` to `null`: each namespace has its own user ids there.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  seccompProfile:
    type: RuntimeDefault
# Security context of the operator's container.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

# Annotations of the operator's pods.
podAnnotations: {}
# Labels of the operator's pods. The labels that the chart's selectors use (`app.kubernetes.io/name`, `instance` and `component`) cannot be changed.
podLabels: {}
# Labels that a Kubernetes node must have to run the operator. Kubernetes nodes with `kubernetes.io/arch: amd64` are preferred unless this value or `affinity` names that label. If you have several CPU architectures, select one that your image supports.
nodeSelector: {}
# Taints that the operator's pods tolerate.
tolerations: []
# Affinity of the operator's pods. If empty, they run on different Kubernetes nodes if possible.
affinity: {}
# The PriorityClass of the operator's pods.
priorityClassName: ""

# Replaces the chart's name in names and labels.
nameOverride: ""
# Replaces the release's full name in names.
fullnameOverride: ""
