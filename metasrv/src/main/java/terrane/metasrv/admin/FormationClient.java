package terrane.metasrv.admin;

import terrane.core.FormatLevel;
import terrane.core.formation.FolderState;
import terrane.metasrv.raft.CatalogStore.Member;
import terrane.metasrv.raft.FormationDriver;
import terrane.wire.tls.NodeTls;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Optional;

/// Asks other metasrvs for the state of their folders, through their admin API.
public final class FormationClient
        implements FormationDriver.FolderStateClient, FormatUpgrade.MemberLevels, AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

    /// Enough for the folders of five metasrvs, at about 60 bytes each.
    private static final long REPLY_BYTES_MAX = 4 << 10;

    private final HttpClient client;
    private final String scheme;

    /// @param tls empty if the metasrvs speak HTTP
    public FormationClient(Optional<NodeTls> tls) {
        var builder =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(CONNECT_TIMEOUT);
        tls.map(NodeTls::client).ifPresent(builder::sslContext);
        client = builder.build();
        scheme = tls.isPresent() ? "https://" : "http://";
    }

    @Override
    public Optional<FolderState> folderState(Member member) throws InterruptedException {
        return document(member).flatMap(text -> FormationDocument.parse(member.id(), text));
    }

    @Override
    public Optional<FormatLevel> levelOf(Member member) throws InterruptedException {
        return document(member).flatMap(text -> FormationDocument.parseLevel(member.id(), text));
    }

    private Optional<String> document(Member member) throws InterruptedException {
        var uri = URI.create(scheme + member.http() + FormationDocument.PATH);
        var request = HttpRequest.newBuilder(uri).timeout(REPLY_TIMEOUT).build();
        try {
            var response =
                    client.send(
                            request,
                            BodyHandlers.limiting(BodyHandlers.ofString(), REPLY_BYTES_MAX));
            return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // it does not run yet
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
