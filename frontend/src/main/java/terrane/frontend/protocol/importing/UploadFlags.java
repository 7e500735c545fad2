package terrane.frontend.protocol.importing;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.frontend.protocol.http.ApiCall;
import terrane.query.file.FileOption;
import terrane.query.file.FileOptions;
import terrane.query.propose.TableWishes;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The parameters of an upload that say how to read the file. They have the names of the flags of
/// `terrane import`.
///
/// @param columns of `columns`; empty without
record UploadFlags(FileOptions options, TableWishes wishes, List<String> columns) {
    private static final Set<String> OTHERS =
            Set.of("db", "table", "name", "columns", "time", "tags", "type", "keep-last");

    /// @throws TerraneException.Rejected if a parameter is unknown or cannot have its value
    static UploadFlags of(ApiCall call) {
        var options = FileOptions.NONE.asFlags();
        for (var name : call.parameterNames()) {
            if (!OTHERS.contains(name)) {
                options = options.with(option(name), last(call, name).orElse(""));
            }
        }
        var keepsLast = last(call, "keep-last").orElse("false");
        if (!keepsLast.matches("true|false")) {
            throw invalid("--keep-last is true or false, not %s", keepsLast);
        }
        var wishes =
                new TableWishes(
                        last(call, "time"),
                        last(call, "tags").map(TableWishes::listed),
                        types(call),
                        keepsLast.equals("true"));
        return new UploadFlags(
                options, wishes, TableWishes.listed(last(call, "columns").orElse("")));
    }

    /// Also an empty value, which means something for `tags` and `null`.
    private static Optional<String> last(ApiCall call, String name) {
        var values = call.parameters(name);
        if (values.isEmpty()) {
            return call.parameterNames().contains(name) ? Optional.of("") : Optional.empty();
        }
        return Optional.of(values.getLast());
    }

    private static FileOption option(String name) {
        return FileOption.named(name.replace('-', '_'))
                .filter(option -> option.isForReading() && option != FileOption.PATTERN)
                .orElseThrow(() ->
                        invalid(
                                "an upload has no option %s; it takes those of 'terrane import"
                                        + " --help' that say how to read a file",
                                "--" + name));
    }

    private static Map<String, String> types(ApiCall call) {
        var types = new LinkedHashMap<String, String>();
        for (var given : call.parameters("type")) {
            var parts = given.split("=", 2);
            if (parts.length < 2) {
                throw invalid("--type needs COLUMN=TYPE, not %s", given);
            }
            types.put(parts[0], parts[1]);
        }
        return types;
    }

    private static TerraneException invalid(String format, String value) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT, format, TerraneException.quoted(value));
    }
}
