package terrane.query.sql.parse;

import terrane.core.Secret;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// The clause `CONNECTION (…)` of COPY. A missing quote can make a secret of any token, so no
/// message of this class quotes one.
public record CopyConnection(Map<Option, Secret> options) {
    public static final CopyConnection NONE = new CopyConnection(Map.of());

    public static final String S3 = "s3://";
    public static final String AZBLOB = "azblob://";

    public enum Option {
        REGION(S3),
        ENDPOINT(""),
        ACCESS_KEY_ID(S3),
        SECRET_ACCESS_KEY(S3),
        SESSION_TOKEN(S3),
        ENABLE_VIRTUAL_HOST_STYLE(S3),
        ACCOUNT_NAME(AZBLOB),
        ACCOUNT_KEY(AZBLOB),
        SAS_TOKEN(AZBLOB);

        /// Empty for all.
        private final String scheme;

        Option(String scheme) {
            this.scheme = scheme;
        }
    }

    public CopyConnection {
        options = Map.copyOf(options);
    }

    /// An empty value counts as none.
    public Optional<String> text(Option option) {
        return Optional.ofNullable(options.get(option))
                .map(Secret::value)
                .filter(text -> !text.isEmpty());
    }

    /// [#S3] or [#AZBLOB]; empty if the path lies on the cluster's own storage.
    public static Optional<String> scheme(String path) {
        return List.of(S3, AZBLOB).stream()
                .filter(path.toLowerCase(Locale.ROOT)::startsWith)
                .findFirst();
    }

    /// Reads the clause if there is one.
    ///
    /// @param path which is shown in the audit log and the list of processes
    static CopyConnection parse(Cursor cursor, Token path) {
        if (path.text().matches("(?is)(gcs|gs|oss)://.*")) {
            throw cursor.unsupported(
                    path,
                    "COPY reaches this store by S3's API; write s3://bucket/name with CONNECTION"
                            + " (ENDPOINT = …) and an HMAC key");
        }
        if (path.text().matches("(?s)\\w+://([^/]*[@:?].*|.*[?&](?i:sig|x-amz-\\w+)=.*)")) {
            throw cursor.rejected(
                    path, "a URL names only a bucket and a file; put the rest into CONNECTION (…)");
        }
        var scheme = scheme(path.text());
        if (scheme.isEmpty()) {
            if (cursor.at("CONNECTION")) {
                throw cursor.rejected(
                        cursor.token(),
                        "CONNECTION is for paths that begin with s3:// or azblob://");
            }
            return NONE;
        }
        var options = new EnumMap<Option, Secret>(Option.class);
        if (cursor.accept("CONNECTION")) {
            check(cursor, cursor.acceptSymbol("("));
            while (!cursor.acceptSymbol(")")) {
                readOption(cursor, scheme.get(), options);
                check(cursor, cursor.acceptSymbol(",") || cursor.token().isSymbol(")"));
            }
        }
        var next = cursor.token();
        check(cursor, next.kind() == Kind.END || next.isSymbol(";") || next.is("LIMIT"));
        return new CopyConnection(options);
    }

    private static void readOption(Cursor cursor, String scheme, Map<Option, Secret> options) {
        var known =
                Arrays.stream(Option.values())
                        .filter(each -> scheme.startsWith(each.scheme))
                        .toList();
        var name = cursor.advance();
        var option =
                known.stream()
                        .filter(each -> each.name().equalsIgnoreCase(name.text()))
                        .findFirst()
                        .orElseThrow(() ->
                                cursor.rejected(
                                        name,
                                        "the options of CONNECTION for "
                                                + scheme
                                                + " are "
                                                + known));
        cursor.acceptSymbol("=");
        var kind = cursor.token().kind();
        check(cursor, kind != Kind.END && kind != Kind.SYMBOL);
        if (options.put(option, new Secret(cursor.advance().text())) != null) {
            throw cursor.rejected(name, option + " is given twice");
        }
    }

    private static void check(Cursor cursor, boolean isRight) {
        if (!isRight) {
            throw cursor.rejected(
                    cursor.token(),
                    "behind the URL and its options, write CONNECTION (NAME = 'value', …)");
        }
    }
}
