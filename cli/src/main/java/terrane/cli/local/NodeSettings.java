package terrane.cli.local;

import terrane.cli.config.SettingKey;
import terrane.cli.config.Settings;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Makes the settings of each node of a local cluster.
final class NodeSettings {
    /// Less memory, because several datanodes share one machine. And there is no other frontend to
    /// which clients could go while this one ends. All nodes run one release.
    private static final List<String> DEFAULTS =
            List.of(
                    SettingKey.METASRV_UPGRADE.key() + "=automatic",
                    SettingKey.DATANODE_MEMTABLES.key() + "=96MiB",
                    SettingKey.DATANODE_DUCKDB.key() + "=256MiB",
                    SettingKey.FRONTEND_DUCKDB.key() + "=256MiB",
                    SettingKey.FRONTEND_DRAIN.key() + "=1ms");

    /// Settings that the local cluster chooses for each node; the user cannot.
    private static final Set<SettingKey> CHOSEN =
            EnumSet.of(
                    SettingKey.KAFKA_SERVERS,
                    SettingKey.STORAGE_FOLDER,
                    SettingKey.METASRV_MEMBERS,
                    SettingKey.METASRV_ID,
                    SettingKey.METASRV_FOLDER,
                    SettingKey.METASRV_BIND,
                    SettingKey.METASRV_JOIN,
                    SettingKey.DATANODE_ID,
                    SettingKey.DATANODE_RPC_BIND,
                    SettingKey.DATANODE_RPC_ADVERTISED,
                    SettingKey.DATANODE_HTTP_BIND,
                    SettingKey.DATANODE_FOLDER,
                    SettingKey.FRONTEND_HTTP_BIND,
                    SettingKey.FRONTEND_HTTP_ADVERTISED,
                    SettingKey.FRONTEND_GRPC_BIND,
                    SettingKey.FRONTEND_MYSQL_BIND,
                    SettingKey.FRONTEND_POSTGRES_BIND,
                    SettingKey.FRONTEND_OTLP_GRPC_BIND,
                    SettingKey.FRONTEND_OTLP_HTTP_BIND,
                    SettingKey.FRONTEND_FOLDER,
                    SettingKey.TLS_CERTIFICATE,
                    SettingKey.TLS_KEY,
                    SettingKey.BROKER_FOLDER,
                    SettingKey.BROKER_BIND,
                    SettingKey.BROKER_PORT,
                    SettingKey.BROKER_CONTROLLER_PORT);

    private final ClusterShape shape;
    private final DataFolder data;
    private final Settings common;

    private NodeSettings(ClusterShape shape, DataFolder data, Settings common) {
        this.shape = shape;
        this.data = data;
        this.common = common;
    }

    /// @param given for all nodes, each as `key=value`
    /// @throws TerraneException.Rejected if a setting is unknown, or the local cluster chooses it
    static NodeSettings of(ClusterShape shape, DataFolder data, List<String> given) {
        for (var chosen : CHOSEN) {
            if (given.stream().anyMatch(each -> each.strip().startsWith(chosen.key() + "="))) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "--set %s is not possible for a cluster on one machine, which chooses it"
                                + " itself (see --data and --port-offset); to choose it, start each"
                                + " node by itself (example: terrane datanode --config FILE)",
                        chosen.key());
            }
        }
        var common =
                Settings.load(
                        List.of(),
                        Map.of(),
                        Stream.concat(DEFAULTS.stream(), given.stream()).toList());
        return new NodeSettings(shape, data, common);
    }

    Settings metasrv(int i) {
        var given = shared();
        given.put(SettingKey.METASRV_ID, Integer.toString(i));
        given.put(SettingKey.METASRV_FOLDER, folder("metasrv-" + i));
        return with(given);
    }

    Settings datanode(int i) {
        var given = shared();
        given.put(SettingKey.DATANODE_ID, Integer.toString(i));
        given.put(SettingKey.DATANODE_RPC_BIND, shape.datanodeRpc(i).toString());
        given.put(SettingKey.DATANODE_HTTP_BIND, shape.datanodeHttp(i).toString());
        given.put(SettingKey.DATANODE_FOLDER, folder("datanode-" + i));
        return with(given);
    }

    Settings frontend() {
        var given = shared();
        given.put(SettingKey.FRONTEND_HTTP_BIND, shape.frontendHttp().toString());
        given.put(SettingKey.FRONTEND_GRPC_BIND, shape.frontendGrpc().toString());
        given.put(SettingKey.FRONTEND_MYSQL_BIND, shape.frontendMySql().toString());
        given.put(SettingKey.FRONTEND_POSTGRES_BIND, shape.frontendPostgres().toString());
        given.put(SettingKey.FRONTEND_OTLP_GRPC_BIND, shape.frontendOtlp(4317).toString());
        given.put(SettingKey.FRONTEND_OTLP_HTTP_BIND, shape.frontendOtlp(4318).toString());
        if (common.text(SettingKey.FRONTEND_COPY_FOLDER).isEmpty()) {
            given.put(SettingKey.FRONTEND_COPY_FOLDER, folder("copy"));
        }
        given.put(SettingKey.FRONTEND_FOLDER, folder("frontend"));
        return with(given);
    }

    Settings broker() {
        var given = new EnumMap<SettingKey, String>(SettingKey.class);
        given.put(SettingKey.BROKER_FOLDER, folder("broker"));
        given.put(SettingKey.BROKER_PORT, Integer.toString(shape.broker().port()));
        given.put(SettingKey.BROKER_CONTROLLER_PORT, Integer.toString(shape.brokerController()));
        return with(given);
    }

    private EnumMap<SettingKey, String> shared() {
        var given = new EnumMap<SettingKey, String>(SettingKey.class);
        given.put(SettingKey.KAFKA_SERVERS, shape.broker().toString());
        given.put(SettingKey.METASRV_MEMBERS, shape.members());
        given.put(SettingKey.STORAGE_FOLDER, folder("storage"));
        return given;
    }

    private String folder(String name) {
        return data.folder(name).toString();
    }

    private Settings with(Map<SettingKey, String> given) {
        return common.with(given);
    }
}
