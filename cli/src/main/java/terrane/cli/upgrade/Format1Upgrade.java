package terrane.cli.upgrade;

import terrane.cli.config.SettingKey;
import terrane.cli.local.ClusterLocation;
import terrane.cli.local.StoredCluster;
import terrane.cli.output.Screen;
import terrane.cli.process.ExitCode;
import terrane.cli.role.SharedResources;
import terrane.cli.upgrade.format1.Conversion;
import terrane.cli.upgrade.format1.MetasrvFolder;
import terrane.cli.upgrade.format1.OldState;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.TerraneException;
import terrane.engine.storage.StorageMark;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/// The part of `terrane upgrade` for clusters of format 1: it shows the plan, asks, converts, and
/// says what to do next.
final class Format1Upgrade {
    private final ClusterLocation location;
    private final StoredCluster cluster;
    private final Screen screen;
    private final SortedMap<String, MetasrvFolder> folders = new TreeMap<>();

    Format1Upgrade(ClusterLocation location, StoredCluster cluster, Screen screen) {
        this.location = location;
        this.cluster = cluster;
        this.screen = screen;
        for (var metasrv : cluster.metasrvs()) {
            folders.put(
                    metasrv.text(SettingKey.METASRV_ID),
                    new MetasrvFolder(metasrv.folder(SettingKey.METASRV_FOLDER)));
        }
    }

    /// @param deletesOld whether to delete the old state after a conversion, also an earlier one
    /// @return the exit code; empty if the cluster has a later format, and there is no old state to
    ///   delete
    OptionalInt run(boolean deletesOld) throws InterruptedException, IOException {
        // Raising the level of a later format needs neither a folder nor the storage.
        if (!deletesOld
                && folders.values().stream().noneMatch(folder -> Files.exists(folder.path()))) {
            return OptionalInt.empty();
        }
        try (var resources = SharedResources.open(cluster.settings());
                var store = resources.store()) {
            var conversion =
                    new Conversion(
                            folders,
                            metasrvCount(),
                            store,
                            resources.clock(),
                            resources.randomness(),
                            screen);
            var old = new OldState(List.copyOf(folders.values()), store);
            if (conversion.isDue()) {
                return OptionalInt.of(convert(conversion, old, resources, deletesOld));
            }
            if (StorageMark.read(store).isEmpty() && StoredFormat.of(store) != StoredFormat.OTHER) {
                throw TerraneException.rejected(
                        ErrorCode.FORMAT_TOO_OLD,
                        "the shared storage has format 1, but the folder has no catalog of that"
                            + " format; run this on the machine of a metasrv, with its settings:"
                            + " metasrv.folder=%s",
                        folders.firstEntry().getValue().path());
            }
            return deletesOld ? OptionalInt.of(deleteLater(old)) : OptionalInt.empty();
        }
    }

    private int metasrvCount() {
        return cluster.settings().members().size();
    }

    private int convert(
            Conversion conversion, OldState old, SharedResources resources, boolean deletesOld)
            throws InterruptedException, IOException {
        conversion.describe();
        screen.line(deletesOld ? "the old state is deleted afterwards" : "the old state is kept");
        if (location.isDryRun()) {
            screen.line("nothing was changed");
            return ExitCode.OK;
        }
        location.confirm("convert? Release d82b49eb cannot open the cluster afterwards.");
        var outcome =
                conversion.run(() -> {
                    cluster.startBroker(resources.clock());
                    return resources.wal();
                });
        screen.line(
                switch (outcome) {
                    case NEEDS_MAJORITY ->
                            "not converted yet: run 'terrane upgrade' for the other metasrvs, and"
                                    + " then again for this one";
                    case CONVERTS_ELSEWHERE ->
                            "not converted yet: let 'terrane upgrade' end for the metasrv that has"
                                    + " begun, or repeat it there; then run it again for this one";
                    case CONVERTED ->
                            ("converted to format level %s. 5/2 is still 2.5, and names"
                                            + " without quotes keep their case; see SHOW CREATE"
                                            + " DATABASE public")
                                    .formatted(FormatLevel.CURRENT);
                });
        if (outcome != Conversion.Outcome.CONVERTED) {
            return ExitCode.FAILED;
        }
        if (folders.size() < metasrvCount()) {
            screen.line(
                    "run 'terrane upgrade' for each other metasrv that is not converted yet, then"
                            + " start the cluster");
        }
        if (deletesOld) {
            old.delete(screen);
            screen.line("deleted the old state");
        } else {
            old.describe()
                    .ifPresent(places ->
                            screen.line(
                                    "the old state is " + places + "; --delete-old deletes it"));
        }
        return ExitCode.OK;
    }

    private int deleteLater(OldState old) throws InterruptedException {
        var places = old.describe();
        screen.line(places.map(text -> "to delete: " + text).orElse("there is no old state"));
        if (places.isPresent() && location.isDryRun()) {
            screen.line("nothing was changed");
        } else if (places.isPresent()) {
            location.confirm("delete the old state?");
            old.delete(screen);
            screen.line("deleted the old state");
        }
        return ExitCode.OK;
    }
}
