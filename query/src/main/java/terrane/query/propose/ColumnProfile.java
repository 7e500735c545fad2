package terrane.query.propose;

import terrane.core.table.ColumnType;
import terrane.query.file.FileOption;
import terrane.query.file.FileOptions;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// What the cells of one column of files look like. Its memory does not grow with the files.
public final class ColumnProfile {
    /// Tags are chosen by so many rows.
    public static final int SAMPLE_ROWS = 20_000;

    private static final Set<String> PLACEHOLDERS =
            Set.of("na", "n/a", "#n/a", "null", "none", "nil", "nat", "-", "--", "?", "\\n");

    private static final Pattern LOCAL_NUMBER =
            Pattern.compile("[+-]?(\\d+,\\d+|\\d{1,3}([.,' \\u00a0\\u202f]\\d{3})+([.,]\\d+)?)");

    private static final Pattern ADDRESS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");

    /// The first cell of a kind, and where it is.
    record Example(String text, String place) {}

    private final String name;
    private final String thousands;
    private final NumberRange numbers;
    private final TimeShapes times;
    private final Map<CellKind, Example> kinds = new EnumMap<>(CellKind.class);
    private final int[] sample = new int[SAMPLE_ROWS];
    private Optional<ColumnType> declared = Optional.empty();
    private long values;
    private int longestChars;
    private boolean isPartition;
    private boolean hasStrings;

    ColumnProfile(String name, FileOptions options) {
        this.name = name;
        this.thousands = options.text(FileOption.THOUSANDS_SEPARATOR).orElse("");
        this.numbers =
                new NumberRange(options.text(FileOption.DECIMAL_SEPARATOR).orElse(".").charAt(0));
        this.times = new TimeShapes(options);
    }

    String name() {
        return name;
    }

    /// Takes the type that a Parquet file gives.
    ///
    /// @return false if another file has given a type that cannot be joined with it
    boolean declare(ColumnType type) {
        var known = declared.orElse(type);
        boolean isFiner =
                known.isTimestamp()
                        && type.isTimestamp()
                        && type.unitsPerSecond() > known.unitsPerSecond();
        declared = Optional.of(isFiner || known.widensTo(type) ? type : known);
        return known.widensTo(type)
                || type.widensTo(known)
                || (known.isTimestamp() && type.isTimestamp());
    }

    /// Says that the values come from the names of folders.
    void markPartition() {
        isPartition = true;
    }

    /// Takes a cell that is not NULL.
    ///
    /// @param isString whether the file says that it is no number
    /// @param row counted over all files
    void add(String text, boolean isString, long row, Supplier<String> place) {
        count(text, row);
        if (isText()) {
            return;
        }
        var plain = text.strip();
        if (plain.isEmpty()) {
            return;
        }
        var kind = kind(plain);
        boolean isWord = kind == CellKind.PLACEHOLDER || kind == CellKind.LOCAL_NUMBER;
        hasStrings |= isString;
        note(isString && isWord ? CellKind.TEXT : kind, plain, place);
    }

    /// Takes a cell behind the sample without making a string of it, if it is a short number or a
    /// time of a kind that the column has.
    ///
    /// @return false if it needs [#add]
    boolean addCommon(byte[] text, int from, int to) {
        if (!thousands.isEmpty()) {
            return false;
        }
        var kind = numbers.addShort(text, from, to);
        if (kind == CellKind.TEXT && times.isKnownTime(text, from, to)) {
            kind = CellKind.TIMESTAMP;
        }
        if (kind == CellKind.TEXT || !kinds.containsKey(kind)) {
            return false;
        }
        values++;
        longestChars = Math.max(longestChars, to - from);
        return true;
    }

    void addDocument(String text, long row, Supplier<String> place) {
        count(text, row);
        note(CellKind.DOCUMENT, text, place);
    }

    /// Whether no further cell can give it another type than STRING.
    boolean isText() {
        return kinds.containsKey(CellKind.TEXT);
    }

    /// Takes a cell whose text is of no interest.
    void count() {
        values++;
    }

    private void count(String text, long row) {
        values++;
        longestChars = Math.max(longestChars, text.length());
        if (row < SAMPLE_ROWS) {
            sample[(int) row] = text.hashCode();
        }
    }

    private void note(CellKind kind, String text, Supplier<String> place) {
        if (!kinds.containsKey(kind)) {
            kinds.put(kind, new Example(text, place.get()));
        }
    }

    private CellKind kind(String text) {
        var digits = thousands.isEmpty() ? text : text.replace(thousands, "");
        var kind = digits.isEmpty() ? CellKind.TEXT : numbers.add(digits);
        if (kind != CellKind.TEXT) {
            return kind;
        }
        if (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")) {
            return CellKind.BOOLEAN;
        }
        kind = times.add(text);
        if (kind != CellKind.TEXT) {
            return kind;
        }
        if (PLACEHOLDERS.contains(text.toLowerCase(Locale.ROOT))) {
            return CellKind.PLACEHOLDER;
        }
        boolean isNumber = LOCAL_NUMBER.matcher(text).matches() && !ADDRESS.matcher(text).matches();
        return isNumber ? CellKind.LOCAL_NUMBER : CellKind.TEXT;
    }

    /// Whether it has cells, and all are of these kinds.
    boolean isOnly(CellKind... allowed) {
        return !kinds.isEmpty()
                && EnumSet.copyOf(Arrays.asList(allowed)).containsAll(kinds.keySet());
    }

    Optional<Example> example(CellKind kind) {
        return Optional.ofNullable(kinds.get(kind));
    }

    /// The first cell of the first kind that it has.
    Optional<Example> example() {
        return kinds.values().stream().findFirst();
    }

    Optional<ColumnType> declared() {
        return declared;
    }

    /// The type that holds every cell.
    ColumnType type() {
        if (declared.isPresent() && declared.get() != ColumnType.STRING) {
            return declared.get();
        }
        if (isOnly(CellKind.INTEGER, CellKind.REAL)) {
            return numbers.type().filter(_ -> !hasStrings).orElse(ColumnType.STRING);
        }
        if (isOnly(CellKind.BOOLEAN) && declared.isEmpty()) {
            return ColumnType.BOOLEAN;
        }
        if (isOnly(CellKind.DATE, CellKind.TIMESTAMP)) {
            return isOnly(CellKind.DATE) ? ColumnType.DATE : times.type();
        }
        return isOnly(CellKind.DOCUMENT) ? ColumnType.JSON : ColumnType.STRING;
    }

    NumberRange numbers() {
        return numbers;
    }

    /// The number of cells that are not NULL.
    long values() {
        return values;
    }

    int longestChars() {
        return longestChars;
    }

    boolean isPartition() {
        return isPartition;
    }

    /// The hash of the cell in one of the first rows; 0 for NULL.
    int sampleHash(int row) {
        return sample[row];
    }
}
