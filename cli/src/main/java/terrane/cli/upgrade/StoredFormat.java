package terrane.cli.upgrade;

import terrane.cli.upgrade.format1.ConversionStore;
import terrane.cli.upgrade.format1.MetasrvFolder;
import terrane.cli.upgrade.format1.OldBackup;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.engine.storage.ObjectStore;

import java.nio.file.Path;

/// Tells, without changing anything, whether stored state must be converted before it is opened:
/// `docs/formats/format-1.md`.
public enum StoredFormat {
    /// Nothing, or format 2 or later.
    OTHER,
    /// What release d82b49eb stored.
    FORMAT_1,
    /// A conversion from format 1 has begun and has not ended.
    CONVERTING;

    /// Reads the latest snapshot of a metasrv's folder, or its Raft log if there is no snapshot.
    /// The folder need not exist.
    public static StoredFormat of(Path metasrvFolder) {
        var folder = new MetasrvFolder(metasrvFolder);
        if (folder.isFrozen()) {
            return CONVERTING;
        }
        return folder.isFormat1() ? FORMAT_1 : OTHER;
    }

    /// Lists all regions. A conversion marks the storage at its end, so there is no need to call
    /// this for a storage that has a mark.
    public static StoredFormat of(ObjectStore store) throws InterruptedException {
        var conversion = new ConversionStore(store);
        if (conversion.isConverting()) {
            return CONVERTING;
        }
        return conversion.hasOldManifest() ? FORMAT_1 : OTHER;
    }

    /// @param text that `terrane metasrv backup` wrote
    /// @throws TerraneException.Rejected if it has format 1
    public static void checkBackup(String text) {
        if (OldBackup.isFormat1(text)) {
            throw TerraneException.rejected(
                    ErrorCode.FORMAT_TOO_OLD,
                    "the backup has format 1; if its cluster is not converted yet, restore it with"
                            + " release d82b49eb, and then run 'terrane upgrade'");
        }
    }

    /// @param what holds this format, for example `the folder /var/terrane`
    /// @param options by which `terrane upgrade` finds it, for example `--data /var/terrane`
    /// @throws TerraneException.Rejected unless this is [#OTHER]
    public void checkOpenable(String what, String options) {
        switch (this) {
            case OTHER -> {}
            case FORMAT_1 ->
                    throw TerraneException.rejected(
                            ErrorCode.FORMAT_TOO_OLD,
                            "%s holds format 1, which release d82b49eb wrote; nothing was changed."
                                    + " Stop every process of that cluster, and convert it: terrane"
                                    + " upgrade %s",
                            what,
                            options);
            case CONVERTING ->
                    throw TerraneException.rejected(
                            ErrorCode.FORMAT_TOO_OLD,
                            "the conversion of %s from format 1 has not ended; continue it: terrane"
                                    + " upgrade %s",
                            what,
                            options);
        }
    }
}
