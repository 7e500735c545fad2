package terrane.tidy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/// Packages of the main sources stay small, and their imports go one way.
final class Packages implements Rule {
    /// Without `package-info.java`.
    private static final int FILES_MAX = 25;

    /// Packages that are larger, and must not grow.
    private static final Map<String, Integer> LARGER =
            Map.of(
                    "terrane.core.catalog",
                    42,
                    "terrane.cli.bench",
                    40,
                    "terrane.engine.series",
                    35,
                    "terrane.engine.parquet",
                    28);

    private static final String FRONTEND = "terrane.frontend";

    /// From the top. A part of the frontend uses only itself and the parts in lower layers. The
    /// empty name stands for the classes that put a frontend together.
    private static final List<Set<String>> LAYERS =
            List.of(
                    Set.of(""),
                    Set.of("protocol"),
                    Set.of("job"),
                    Set.of("statement", "pipeline"),
                    Set.of("read", "write"),
                    Set.of("session", "catalog"));

    private static final List<String> DUCKDB =
            List.of("terrane.duckdb", "terrane.query.execute", "terrane.query.sql.tree");

    /// What a package must not import. Simple queries are recognized without DuckDB (decision
    /// 0030).
    private static final Map<String, List<String>> FORBIDDEN =
            Map.of(
                    "terrane.query.sql.lex", DUCKDB,
                    "terrane.query.sql.simple", DUCKDB,
                    "terrane.query.result",
                            List.of(
                                    "terrane.query.sql",
                                    "terrane.query.plan",
                                    "terrane.query.execute"));

    @Override
    public List<Finding> check(List<Source> sources) {
        var found = new ArrayList<Finding>();
        var counts = new HashMap<String, Integer>();
        for (var source : sources) {
            if (source.isTest() || source.isPackageInfo()) {
                continue;
            }
            var name = source.packageName();
            int limit = LARGER.getOrDefault(name, FILES_MAX);
            if (counts.merge(name, 1, Integer::sum) == limit + 1) {
                found.add(
                        source.at(
                                0,
                                "package %s has more than %d files, split it"
                                        .formatted(name, limit)));
            }
            for (var line : source.unit().getImports()) {
                var imported =
                        line.getQualifiedIdentifier().toString().replaceFirst("\\.[A-Z].*", "");
                mistake(name, imported).ifPresent(text -> found.add(source.at(line, text)));
            }
        }
        return found;
    }

    private static Optional<String> mistake(String from, String to) {
        boolean isAllowed =
                FORBIDDEN.getOrDefault(from, List.of()).stream()
                        .noneMatch(other -> isIn(to, other));
        if (isIn(from, FRONTEND) && isIn(to, FRONTEND) && !part(from).equals(part(to))) {
            if (layer(from) < 0 || layer(to) < 0) {
                return Optional.of("a new part of the frontend needs a layer in Packages");
            }
            isAllowed = layer(from) < layer(to);
        }
        return isAllowed
                ? Optional.empty()
                : Optional.of("%s must not import %s".formatted(from, to));
    }

    private static boolean isIn(String name, String outer) {
        return (name + ".").startsWith(outer + ".");
    }

    private static String part(String name) {
        return name.substring(FRONTEND.length()).replaceFirst("^\\.([^.]+).*", "$1");
    }

    private static int layer(String name) {
        return IntStream.range(0, LAYERS.size())
                .filter(i -> LAYERS.get(i).contains(part(name)))
                .findFirst()
                .orElse(-1);
    }
}
