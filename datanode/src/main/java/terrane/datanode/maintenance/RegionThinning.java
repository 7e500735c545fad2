package terrane.datanode.maintenance;

import terrane.core.WalOffset;
import terrane.core.scan.TimeRange;
import terrane.core.table.ColumnType;
import terrane.core.table.Downsampling;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.core.table.ThinningOptions;
import terrane.engine.compaction.SampleSieve;
import terrane.engine.compaction.ThinningPicker;
import terrane.engine.compaction.ThinningPicker.Task;
import terrane.engine.compaction.TimeWindow;
import terrane.engine.manifest.Manifest.DataFile;
import terrane.engine.region.RegionData;
import terrane.query.promql.Labels;
import terrane.query.promql.thinning.RetentionRules;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// What the options `downsample` and `retention` want of a region's files at one moment. A file has
/// the age of the end of its last 2 h window, so no row is younger than its file.
final class RegionThinning {
    private static final ColumnType SECONDS = ColumnType.TIMESTAMP_SECOND;

    private static final Duration DAY = Duration.ofDays(1);

    /// If no rule applies before this age, younger files are merged into days, and thinned a day at
    /// a time. Otherwise they are some hundreds at most.
    private static final Duration DAYS_AGE_MIN = Duration.ofDays(32);

    private final TableSchema schema;
    private final ColumnType timeType;
    private final ThinningPicker picker;
    private final long nowSeconds;
    private final boolean isPhysical;
    private final Downsampling downsampling;
    private final RetentionRules retention;

    /// Empty without these options.
    private final Optional<ThinningPicker.Goal> goal;

    /// At which the first rule applies. Empty without these options.
    private final Optional<Duration> firstAge;

    /// @param rowsMax of one merge
    RegionThinning(TableSchema schema, Instant now, long rowsMax) {
        this.schema = schema;
        this.timeType = schema.timeIndex().type();
        this.picker = new ThinningPicker(timeType).mergingAtMost(rowsMax);
        this.nowSeconds = now.getEpochSecond();
        this.isPhysical = schema.options().containsKey(MetricTables.PHYSICAL);
        this.downsampling = Downsampling.of(schema);
        this.retention = RetentionRules.of(schema);
        this.firstAge =
                Stream.concat(
                                downsampling.tiers().stream().map(Downsampling.Tier::age),
                                retention.rules().stream().map(RetentionRules.Rule::age))
                        .min(Duration::compareTo)
                        .filter(_ -> isPhysical);
        this.goal = firstAge.map(age -> new ThinningPicker.Goal(horizon(age), this::rulesAt));
    }

    private long horizon(Duration age) {
        long seconds = Instant.ofEpochSecond(nowSeconds).minus(age).getEpochSecond();
        seconds -= age.compareTo(DAYS_AGE_MIN) < 0 ? 0 : Math.floorMod(seconds, DAY.toSeconds());
        return TimeWindow.start(TimeWindow.number(seconds, SECONDS), timeType);
    }

    /// How much time a large young file may cover. Thinning would cut a wider one again and again.
    Duration widthMax() {
        return firstAge.map(age -> age.compareTo(DAYS_AGE_MIN) < 0 ? Duration.ZERO : DAY)
                .orElse(ChronoUnit.FOREVER.getDuration());
    }

    /// The files that are merged as those of any table.
    List<DataFile> young(List<DataFile> files) {
        return goal.map(each -> ThinningPicker.young(files, each.horizon())).orElse(files);
    }

    /// @param quietBelow the region's flushed offset of an hour ago
    Optional<Task> pick(RegionData data, WalOffset quietBelow) {
        return pick(data, quietBelow, _ -> false);
    }

    /// The next step for a client that has asked for a compaction. It also removes deleted rows of
    /// a physical table.
    ///
    /// @param upTo the flushed offset at the time of the request
    Optional<Task> pickOnRequest(RegionData data, WalOffset upTo) {
        var earlier =
                data.files().stream().filter(file -> file.lastOffset().isBelow(upTo)).toList();
        // Without this limit, a region that gets old rows all the time would never be done.
        Predicate<TimeRange> isLater =
                times -> earlier.stream().noneMatch(file -> file.times().overlaps(times));
        return pick(data, upTo, isLater)
                .or(() ->
                        isPhysical
                                ? picker.pickDeletes(young(data.files()), upTo)
                                : Optional.empty());
    }

    private Optional<Task> pick(
            RegionData data, WalOffset quietBelow, Predicate<TimeRange> isLeft) {
        if (goal.isEmpty()) {
            return Optional.empty();
        }
        // In this order, a flush in between hides no delete.
        var deletes = data.unflushedDeletes();
        var files = data.files();
        return picker.pick(
                files,
                goal.get(),
                quietBelow,
                times -> isLeft.test(times) || deletes.stream().anyMatch(times::overlaps));
    }

    /// Whether the table still has these options.
    boolean isCurrent(TableSchema now) {
        var options = now.options();
        return Stream.of(ThinningOptions.DOWNSAMPLE, ThinningOptions.RETENTION)
                .allMatch(name -> Objects.equals(options.get(name), schema.options().get(name)));
    }

    private Duration ageAt(long time) {
        return Duration.ofSeconds(
                nowSeconds - TimeWindow.start(TimeWindow.number(time, timeType) + 1, SECONDS));
    }

    private long intervalSeconds(Duration age) {
        return downsampling.intervalAt(age).map(Duration::toSeconds).orElse(0L);
    }

    /// The sieve for files that end at a time.
    SampleSieve sieve(long time) {
        return sieveBy(time, intervalSeconds(ageAt(time)));
    }

    /// The same without downsampling, for a file that has only some rows of its times.
    SampleSieve sieveOfExpired(long time) {
        return sieveBy(time, 0);
    }

    private SampleSieve sieveBy(long time, long intervalSeconds) {
        var age = ageAt(time);
        boolean hasDueRule = retention.rules().stream().anyMatch(rule -> rule.isDueAt(age));
        var isExpired = retention.expiredAt(age);
        return new SampleSieve(
                (dataId, labels) ->
                        hasDueRule
                                && isExpired.test(
                                        Labels.ofJson(labels)
                                                .with(Labels.NAME, ThinningOptions.nameOf(dataId))),
                intervalSeconds,
                downsampling.hasHistograms());
    }

    /// A checksum of all that [#sieve] depends on; 0 if it removes nothing. The manifest stores it,
    /// so another way to compute it would have all old files read once more.
    long rulesAt(long time) {
        var age = ageAt(time);
        var text = new StringBuilder().append(intervalSeconds(age));
        text.append(intervalSeconds(age) > 0 && downsampling.hasHistograms() ? " histograms" : "");
        if (retention.rules().stream().anyMatch(rule -> rule.isDueAt(age))) {
            retention.rules().stream()
                    .map(rule -> (rule.isDueAt(age) ? "\n-" : "\n+") + rule.selector().text())
                    .sorted()
                    .forEach(text::append);
        } else if (intervalSeconds(age) == 0) {
            return 0;
        }
        var checksum = new CRC32C();
        checksum.update(text.toString().getBytes(StandardCharsets.UTF_8));
        return checksum.getValue() + 1;
    }
}
