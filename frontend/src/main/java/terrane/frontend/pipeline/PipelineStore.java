package terrane.frontend.pipeline;

import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.TableName;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.session.Session;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// Finds the pipelines in the catalog, and parses each version once. Thread-safe.
public final class PipelineStore {
    /// Deleted ones stay until there are so many.
    private static final int PARSED_MAX = 1_000;

    private record Parsed(String text, LogPipeline pipeline) {}

    private final CatalogCache cache;
    private final DdlClient ddl;
    private final Clock clock;
    private final Map<ObjectKey, Parsed> parsed = new ConcurrentHashMap<>();

    public PipelineStore(CatalogCache cache, DdlClient ddl, Clock clock) {
        this.cache = cache;
        this.ddl = ddl;
        this.clock = clock;
    }

    public static ObjectKey key(String name, Session session) {
        return new ObjectKey(ObjectKey.Kind.PIPELINE, TableName.of(session.schema(), name));
    }

    /// The name of the pipeline that a request asks for in its headers.
    public static Optional<String> requested(Function<String, Optional<String>> headers) {
        return headers.apply("x-greptime-pipeline-name")
                .or(() -> headers.apply("x-greptime-log-pipeline-name"));
    }

    /// Looks in the session's database, then in `public`. Another frontend may have stored the
    /// pipeline a moment ago, so this asks the metasrv before it says that there is none.
    public CatalogObject.Document document(String name, Session session)
            throws InterruptedException {
        if (cached(name, session).isEmpty()) {
            var _ = ddl.find(key(name, session));
        }
        return cached(name, session).orElseThrow(key(name, session)::notFound);
    }

    /// The pipelines of the session's database.
    public List<CatalogObject.Document> documents(Session session) {
        return cache.objects(CatalogObject.Document.class)
                .filter(each -> each.key().equals(key(each.key().shortName(), session)))
                .toList();
    }

    private Optional<CatalogObject.Document> cached(String name, Session session) {
        return cache.object(key(name, session))
                .or(() -> cache.object(new ObjectKey(ObjectKey.Kind.PIPELINE, TableName.of(name))))
                .map(CatalogObject.Document.class::cast);
    }

    /// @throws TerraneException.Rejected if there is no such pipeline
    public LogPipeline.Run start(String name, Session session) throws InterruptedException {
        if (!name.equals(LogPipeline.IDENTITY)) {
            var _ = document(name, session);
        }
        return start(pipeline(name, session), session);
    }

    public LogPipeline.Run start(LogPipeline first, Session session) {
        var others = new HashMap<String, LogPipeline>();
        return new LogPipeline.Run(
                first,
                clock.now(),
                name -> others.computeIfAbsent(name, _ -> pipeline(name, session)));
    }

    private LogPipeline pipeline(String name, Session session) {
        if (name.equals(LogPipeline.IDENTITY)) {
            return LogPipeline.identity(Optional.empty());
        }
        var document = cached(name, session).orElseThrow(key(name, session)::notFound);
        var known = parsed.get(document.key());
        if (known == null || !known.text().equals(document.text())) {
            known = new Parsed(document.text(), LogPipeline.parse(document.text()));
            if (parsed.size() >= PARSED_MAX) {
                parsed.clear();
            }
            parsed.put(document.key(), known);
        }
        return known.pipeline();
    }
}
