# The image of bin/image, in a registry of yours.
image:
  repository: terrane
  tag: ""  # empty: the version of this chart
  pullPolicy: IfNotPresent
  pullSecrets: []

# Settings of Terrane for all nodes. The chart itself sets ids, addresses and folders. You need at least
# kafka.bootstrap.servers and shared storage:
#   kafka.bootstrap.servers: kafka-bootstrap.kafka:9092
#   storage.kind: s3
#   storage.s3.bucket: metrics
settings: {}

# A Secret whose keys are environment variables with more settings, such as TERRANE_STORAGE_S3_SECRET_KEY.
secretName: ""

# Annotations for all pods' service account, such as a role for S3. Empty: the default account.
serviceAccountName: ""

# More volumes and mounts for all pods, as Kubernetes writes them: truststores, keytabs, or jars in /opt/terrane/plugins.
# Init containers can fill them. Each role takes these three lists too, for its pods alone.
extraVolumes: []
extraVolumeMounts: []
initContainers: []

# Resources, nodeSelector, tolerations, affinity and env (a list) of each role are those of Kubernetes.
metasrv:
  replicas: 3  # 1 or 3; cannot be changed later
  storage: 10Gi
  storageClassName: ""  # empty: the cluster's default
  resources:
    requests: {cpu: 200m, memory: 1Gi}
    limits: {memory: 1Gi}

datanode:
  replicas: 3
  cache: 20Gi  # datanode.cache.size is 4GiB by default; queries and merges need space too
  resources:
    requests: {cpu: "1", memory: 4Gi}
    limits: {memory: 4Gi}

frontend:
  replicas: 2
  resources:
    requests: {cpu: 500m, memory: 2Gi}
    limits: {memory: 2Gi}
  service:
    type: ClusterIP
    annotations: {}
