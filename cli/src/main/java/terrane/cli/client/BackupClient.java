package terrane.cli.client;

import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.TerraneException;
import terrane.core.access.AccessCodec;
import terrane.core.access.User;
import terrane.core.access.UserChange;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.catalog.CatalogContent;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.CatalogObjectCodec;
import terrane.core.table.TableName;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;

/// Calls the `ADMIN` functions with which backups read and restore the catalog.
public final class BackupClient {
    /// Half of what an entry of the Raft log takes.
    private static final int BATCH_BYTES_MAX = 256 << 10;

    /// Who the cluster is, and who this client is to it.
    ///
    /// @param cluster empty if the metasrv leader is of a release that does not tell it
    /// @param user empty while the cluster has no users
    public record Identity(
            Optional<ClusterId> cluster,
            FormatLevel level,
            Optional<String> user,
            boolean isAdministrator) {}

    private final SqlClient sql;

    public BackupClient(SqlClient sql) {
        this.sql = sql;
    }

    /// @return empty if the frontend is of release 0.1.0, which has none of these functions
    public Optional<Identity> identity() throws InterruptedException {
        List<String> row;
        try {
            var cells = sql.query("ADMIN cluster_identity()").rows().getFirst();
            row = cells.stream().map(cell -> cell.asString()).toList();
        } catch (TerraneException.Rejected e) {
            // That release checks the privilege for a function before its name.
            if (e.text().contains(ErrorCode.UNSUPPORTED.text())
                    || e.text().contains(ErrorCode.NOT_PERMITTED.text())) {
                return Optional.empty();
            }
            throw e;
        }
        return Optional.of(
                new Identity(
                        present(row.get(0)).map(id -> new ClusterId(UUID.fromString(id))),
                        new FormatLevel(Integer.parseInt(row.get(1))),
                        present(row.get(2)),
                        row.get(3).equals("YES")));
    }

    private static Optional<String> present(String text) {
        return Optional.of(text).filter(each -> !each.isEmpty());
    }

    /// Has every change that was made before this call.
    public CatalogContent catalog() throws InterruptedException {
        return CatalogContent.decode(content("catalog_content"));
    }

    public List<User> users() throws InterruptedException {
        return new ByteReader(content("users_content")).list(AccessCodec::user);
    }

    private byte[] content(String function) throws InterruptedException {
        var rows = sql.query("ADMIN %s()".formatted(function)).rows();
        return Base64.getDecoder().decode(rows.getFirst().getFirst().asString());
    }

    /// Creates them in this order. Replaces nothing.
    public void create(List<CatalogObject> objects) throws InterruptedException {
        send("restore_objects", objects, CatalogObjectCodec::object);
    }

    /// The frontend checks the login once for some thousand changes. So a client that did not log
    /// in can give a cluster its first users.
    public void change(List<UserChange> changes) throws InterruptedException {
        send("restore_users", changes, AccessCodec::change);
    }

    private <T> void send(String function, List<T> all, BiConsumer<ByteWriter, T> codec)
            throws InterruptedException {
        var batch = new ArrayList<T>();
        int batchBytes = 0;
        for (var each : all) {
            var out = new ByteWriter();
            codec.accept(out, each);
            if (batchBytes + out.size() > BATCH_BYTES_MAX) {
                call(function, batch, codec);
                batch.clear();
                batchBytes = 0;
            }
            batch.add(each);
            batchBytes += out.size();
        }
        call(function, batch, codec);
    }

    private <T> void call(String function, List<T> batch, BiConsumer<ByteWriter, T> codec)
            throws InterruptedException {
        if (!batch.isEmpty()) {
            byte[] bytes = new ByteWriter().list(batch, codec).toBytes();
            var argument = Base64.getEncoder().encodeToString(bytes);
            sql.run("ADMIN %s('%s')".formatted(function, argument), TableName.SCHEMA);
        }
    }
}
