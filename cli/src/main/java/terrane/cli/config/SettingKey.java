package terrane.cli.config;

import java.util.Arrays;
import java.util.List;

/// All settings. [SettingTable] makes the tables in `docs/operating/settings.md` from this.
public enum SettingKey {
    KAFKA_SERVERS(
            "kafka.bootstrap.servers",
            "",
            "host:port of Kafka brokers, separated by commas. Every other kafka.* setting is passed"
                    + " on to the Kafka client, for example kafka.security.protocol=SASL_SSL"),
    WAL_TOPICS(
            "wal.topics",
            "4",
            "how many Kafka topics, named terrane-wal-…, all regions share; only for a new"
                    + " cluster"),
    WAL_TOPIC_PREFIX(
            "wal.topic.prefix",
            "",
            "the topics are called PREFIX-0, PREFIX-1, … and may be made beforehand; if empty,"
                    + " terrane-wal-<start of the cluster's id>; only for a new cluster"),
    WAL_REPLICATION_FACTOR(
            "wal.replication.factor",
            "auto",
            "how many brokers keep each new topic; auto is 3, or fewer if Kafka knows fewer"
                    + " brokers, running or not, and kafka.bootstrap.servers names fewer"),

    STORAGE_KIND("storage.kind", "local", "where files are kept: local (a folder), s3 or azblob"),
    STORAGE_FOLDER(
            "storage.local.folder", "", "a folder that all nodes see, for storage.kind=local"),
    S3_BUCKET("storage.s3.bucket", "", "the bucket, which must exist"),
    S3_PREFIX("storage.s3.prefix", "", "put in front of every object's name"),
    S3_ENDPOINT("storage.s3.endpoint", "", "a URL, for services other than AWS"),
    S3_REGION("storage.s3.region", "us-east-1", "the region of the bucket"),
    S3_PATH_STYLE(
            "storage.s3.path.style",
            "false",
            "false: the bucket is part of the host name, as on AWS; true: of the path, for services"
                    + " without virtual hosts"),
    S3_ACCESS_KEY(
            "storage.s3.access.key",
            "",
            "empty: the environment, a web identity, the profile in ~/.aws, the container or the"
                    + " instance, in this order"),
    S3_SECRET_KEY("storage.s3.secret.key", "", "goes with storage.s3.access.key", true),
    S3_TIMEOUT(
            "storage.s3.timeout",
            "10s",
            "for a small request with its retries; a transfer gets a second more for each MiB"),
    S3_SSE(
            "storage.s3.sse",
            "",
            "the encryption that each write asks for: AES256, aws:kms or aws:kms:dsse; empty: the"
                    + " bucket's default"),
    S3_SSE_KMS_KEY_ID(
            "storage.s3.sse.kms.key.id",
            "",
            "the KMS key for aws:kms, best as its ARN; empty: the key that AWS manages"),
    S3_SSE_BUCKET_KEY(
            "storage.s3.sse.bucket.key",
            "false",
            "true: ask for an S3 Bucket Key with aws:kms, which saves calls of KMS; false: the"
                    + " bucket's default"),
    AZBLOB_CONTAINER(
            "storage.azblob.container",
            "",
            "the container on Azure Blob Storage, which must exist"),
    AZBLOB_ROOT("storage.azblob.root", "", "put in front of every object's name"),
    AZBLOB_ACCOUNT_NAME("storage.azblob.account.name", "", "the storage account"),
    AZBLOB_ACCOUNT_KEY(
            "storage.azblob.account.key",
            "",
            "a key of the account; set this or storage.azblob.sas.token",
            true),
    AZBLOB_SAS_TOKEN(
            "storage.azblob.sas.token", "", "a shared access signature for the container", true),
    AZBLOB_ENDPOINT(
            "storage.azblob.endpoint", "", "a URL; empty: https://ACCOUNT.blob.core.windows.net"),
    AZBLOB_TIMEOUT(
            "storage.azblob.timeout",
            "10s",
            "for a small request with its retries; a transfer gets a second more for each MiB"),

    METASRV_MEMBERS(
            "metasrv.members",
            "0:127.0.0.1:3001:3002:3003",
            "all metasrvs, separated by commas, each id:host:rpc port:http port:raft port"),
    METASRV_ID("metasrv.id", "0", "which of metasrv.members this one is"),
    METASRV_BIND("metasrv.bind", "127.0.0.1", "the address that a metasrv listens on"),
    METASRV_FOLDER("metasrv.folder", "terrane-metasrv", "for the metasrv's Raft log; must last"),
    METASRV_JOIN(
            "metasrv.join",
            "false",
            "true for a metasrv whose folder is empty and that is to replace another one"),
    METASRV_CATALOG_COPY(
            "metasrv.catalog.copy",
            "all",
            "what the leader keeps of the catalog on shared storage, for terrane recover catalog:"
                    + " all (with the verifiers of passwords), without-users or off"),
    METASRV_UPGRADE(
            "metasrv.upgrade",
            "manual",
            "who raises the format level when all processes know a higher one: manual (terrane"
                    + " upgrade) or automatic, as in terrane up. After that there is no way back to"
                    + " the earlier release"),
    METASRV_METRICS_SIZE(
            "metasrv.metrics.size",
            "160MiB",
            "for the names of metrics and their labels, but at most a sixth of the metasrv's heap;"
                    + " each frontend needs as much. A metric takes 88 bytes and its name"),
    DROP_KEEP(
            "drop.keep",
            "24h",
            "how long UNDROP TABLE can bring back a dropped table; its files take room until then."
                    + " 0s deletes tables at once"),
    LEASE(
            "lease.duration",
            "3s",
            "how long a leader may serve its regions without a reply from the metasrv; must be"
                    + " below 30s, because an append to Kafka is tried for that long"),
    FAILOVER_PHI(
            "failover.phi",
            "8",
            "how sure the metasrv must be that a silent datanode has failed, judged by its earlier"
                + " heartbeats: 8 means a chance of 10 to the minus 8 that it is only late; after"
                + " two leases it counts as failed anyway"),
    FAILOVER_PAUSE(
            "failover.pause",
            "1s",
            "how long a datanode may miss heartbeats, for example during garbage collection, before"
                    + " it can count as failed"),

    HTTP_HOSTS(
            "http.hosts",
            "",
            "more host names by which HTTP clients reach this node, separated by commas; one that"
                + " starts with a dot stands for all names that end in it, for example"
                + " .example.com. IP addresses, localhost and the names in other settings need not"
                + " be listed"),

    SECURITY(
            "security",
            "users",
            "users: clients log in as soon as the cluster has a user, and a node on the network"
                    + " does not start before; none: everybody who reaches this node may do"
                    + " everything"),
    ADMIN_PASSWORD(
            "security.admin.password",
            "",
            "the metasrvs create the user admin with this password, if the cluster has no users",
            true),

    TLS_CERTIFICATE(
            "tls.certificate",
            "",
            "a file with the certificate of a frontend or metasrv, in PEM form, and with those of"
                    + " its authorities. Then it speaks HTTPS with clients, and no HTTP. A new file"
                    + " takes effect within seconds"),
    TLS_KEY("tls.key", "", "a file with the key of tls.certificate, in PEM form (PKCS#8)"),
    TLS_NODES_AUTHORITY(
            "tls.nodes.authority",
            "",
            "a file with the certificate of an authority of the cluster's own, in PEM form. Then"
                    + " nodes talk to each other encrypted, and only to nodes whose certificate it"
                    + " has signed; the same on all nodes"),
    TLS_NODES_CERTIFICATE(
            "tls.nodes.certificate",
            "",
            "a file with a certificate of that authority, which this node shows to others"),
    TLS_NODES_KEY("tls.nodes.key", "", "a file with the key of tls.nodes.certificate"),

    DATANODE_ID("datanode.id", "0", "the peer id: a number, unique among datanodes"),
    DATANODE_RPC_BIND("datanode.rpc.bind", "127.0.0.1:4101", "where a datanode listens"),
    DATANODE_RPC_ADVERTISED(
            "datanode.rpc.advertised", "", "how others reach it; empty: datanode.rpc.bind"),
    DATANODE_HTTP_BIND("datanode.http.bind", "127.0.0.1:4102", "its /health, /ready and /metrics"),
    DATANODE_FOLDER("datanode.folder", "terrane-datanode", "for caches; may be lost"),
    DATANODE_ACK(
            "datanode.ack",
            "lease",
            "when a leader acknowledges a write: lease (while its lease is valid, which needs"
                + " clocks that run at nearly the same speed) or readback (after it has read the"
                + " write back from the log, which needs no clock and costs a read of every"
                + " record)"),
    DATANODE_WAL_SERIES_NUMBERS(
            "datanode.wal.series_numbers",
            "metrics",
            "the tables whose records in Kafka name a series by a number after its first one since"
                    + " a flush: metrics (physical tables), all or none; needs format level 6"),
    DATANODE_DRAIN(
            "datanode.drain",
            "20s",
            "how long a datanode that is told to end waits until its regions have moved to others;"
                    + " at most 40s; it does not wait if no other datanode can take them"),
    DATANODE_REGION_FLUSH(
            "datanode.region.flush.size", "64MiB", "a region with more unflushed rows is flushed"),
    DATANODE_REGION_FLUSH_AGE(
            "datanode.region.flush.age",
            "10m",
            "rows are flushed before they are this old, which bounds what a lost Kafka takes; at"
                    + " least 1s"),
    DATANODE_REGION_FLUSH_RECORDS(
            "datanode.region.flush.records",
            "100000",
            "a region is flushed before its partition of the log has this many records, of any"
                    + " region, behind its unflushed ones; at least 1"),
    DATANODE_MEMTABLES(
            "datanode.memtable.size",
            "20%",
            "for unflushed rows, in the Java heap, of which a percentage is a part and half is the"
                    + " most; beyond it writes wait"),
    DATANODE_DUCKDB(
            "datanode.duckdb.memory",
            "20%",
            "for scans, outside the Java heap; a percentage is a part of the memory that the"
                    + " machine or the container has"),
    DATANODE_THREADS(
            "datanode.duckdb.threads",
            "auto",
            "for scans; auto: one for each processor, but at most one for each 128 MiB of"
                    + " datanode.duckdb.memory, and at least 2"),
    DATANODE_CACHE("datanode.cache.size", "4GiB", "for local copies of data files"),

    FRONTEND_HTTP_BIND("frontend.http.bind", "127.0.0.1:4000", "where a frontend listens"),
    FRONTEND_HTTP_ADVERTISED(
            "frontend.http.advertised", "", "how others reach it; empty: frontend.http.bind"),
    FRONTEND_COPY_FOLDER(
            "frontend.copy.folder",
            "",
            "the only folder of a frontend's machine whose files COPY may read and write; empty:"
                    + " none"),
    FRONTEND_COPY_ENDPOINTS(
            "frontend.copy.endpoints",
            "",
            "URLs of the only stores that COPY may reach with CONNECTION, with commas between them;"
                    + " empty: none"),
    FRONTEND_GRPC_BIND(
            "frontend.grpc.bind",
            "127.0.0.1:4001",
            "where a frontend listens for GreptimeDB's ingesters and Flight SQL; none: nowhere"),
    FRONTEND_MYSQL_BIND(
            "frontend.mysql.bind",
            "127.0.0.1:4002",
            "where a frontend listens for MySQL's clients; none: nowhere"),
    FRONTEND_POSTGRES_BIND(
            "frontend.postgres.bind",
            "127.0.0.1:4003",
            "where a frontend listens for PostgreSQL's clients; none: nowhere"),
    FRONTEND_SESSION_SWITCHES(
            "frontend.session.switches",
            "",
            "which of native_names, native_types and zoned_times are on for the clients of"
                    + " PostgreSQL and MySQL, with commas between"),
    FRONTEND_OTLP_GRPC_BIND(
            "frontend.otlp.grpc.bind",
            "127.0.0.1:4317",
            "a second port for gRPC, where OpenTelemetry's exporters look for it; none: nowhere"),
    FRONTEND_OTLP_HTTP_BIND(
            "frontend.otlp.http.bind",
            "127.0.0.1:4318",
            "a second port for HTTP, where OpenTelemetry's exporters look for it; none: nowhere"),
    FRONTEND_ALERTMANAGERS(
            "frontend.alertmanagers",
            "",
            "where alerts are sent, with commas between, for example http://alertmanager:9093"),
    FRONTEND_FOLDER("frontend.folder", "terrane-frontend", "for what queries spill; may be lost"),
    FRONTEND_DUCKDB(
            "frontend.duckdb.memory",
            "20%",
            "for queries, outside the Java heap; a percentage as for datanode.duckdb.memory"),
    FRONTEND_THREADS(
            "frontend.duckdb.threads", "auto", "for queries; auto as for datanode.duckdb.threads"),
    FRONTEND_QUERY_TIMEOUT(
            "frontend.query.timeout",
            "60s",
            "how long a query may take until its client has the last row; a client may ask for"
                    + " another time"),
    FRONTEND_SLOW_QUERY(
            "frontend.query.slow.threshold",
            "30s",
            "queries that take as long are listed in greptime_private.slow_queries"),
    FRONTEND_DIRECT_SCAN(
            "frontend.query.direct.scan",
            "true",
            "false: DuckDB runs every query, also those for which datanodes can read files and"
                    + " memory without it; a client may ask for the other with SET direct_scan"),
    FRONTEND_METRICS_INTERVAL(
            "frontend.metrics.interval",
            "none",
            "how often the frontend stores the metrics of all nodes in the database"
                    + " terrane_metrics, for example 1m; none: never"),
    FRONTEND_WRITE_TIMEOUT(
            "frontend.write.timeout",
            "30s",
            "how long a write is held and retried before it fails"),

    FRONTEND_DRAIN(
            "frontend.drain",
            "5s",
            "how long a frontend that is told to end still answers, while its /ready has load"
                    + " balancers send clients to others"),

    BROKER_FOLDER("broker.folder", "terrane-broker", "for the broker's logs; must last"),
    BROKER_BIND(
            "broker.bind",
            "127.0.0.1",
            "the address that the broker listens on, and by which clients reach it"),
    BROKER_PORT("broker.port", "9192", "the broker's port"),
    BROKER_CONTROLLER_PORT("broker.controller.port", "9193", "its controller's port");

    private final String key;
    private final String fallback;
    private final String description;
    private final boolean isSecret;

    SettingKey(String key, String fallback, String description) {
        this(key, fallback, description, false);
    }

    SettingKey(String key, String fallback, String description, boolean isSecret) {
        this.key = key;
        this.fallback = fallback;
        this.description = description;
        this.isSecret = isSecret;
    }

    /// Whether no message may show the value.
    public boolean isSecret() {
        return isSecret;
    }

    /// The name in a file or after `--set`.
    public String key() {
        return key;
    }

    /// The default value.
    public String fallback() {
        return fallback;
    }

    public String description() {
        return description;
    }

    /// The name of the environment variable, for example `TERRANE_DATANODE_ID`.
    public String variable() {
        return "TERRANE_" + key.toUpperCase(java.util.Locale.ROOT).replace('.', '_');
    }

    /// Returns the settings with these keys, and those in these groups.
    public static List<SettingKey> of(String... names) {
        return Arrays.stream(values())
                .filter(s ->
                        Arrays.stream(names)
                                .anyMatch(
                                        name -> s.key.equals(name) || s.key.startsWith(name + ".")))
                .toList();
    }
}
