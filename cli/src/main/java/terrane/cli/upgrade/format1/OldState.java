package terrane.cli.upgrade.format1;

import terrane.cli.output.Screen;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.engine.storage.ObjectStore;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What a conversion has put aside: on shared storage, and in the folders on this machine.
public record OldState(List<MetasrvFolder> folders, ObjectStore store) {
    /// Says what there is; empty if there is nothing.
    public Optional<String> describe() throws InterruptedException {
        var places = new ArrayList<String>();
        var objects = store.list(ConversionStore.OLD);
        if (!objects.isEmpty()) {
            places.add(
                    "%,d objects with %,d bytes in %s on the shared storage"
                            .formatted(
                                    objects.size(),
                                    objects.stream()
                                            .mapToLong(ObjectStore.ObjectInfo::sizeBytes)
                                            .sum(),
                                    ConversionStore.OLD));
        }
        folders.stream()
                .map(MetasrvFolder::old)
                .filter(Files::exists)
                .forEach(folder -> places.add(folder.toString()));
        return places.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", places));
    }

    /// Safe to repeat, and while the converted cluster runs.
    ///
    /// @throws TerraneException.Rejected if the conversion has not ended
    public void delete(Screen screen) throws InterruptedException {
        if (!new ConversionStore(store).isConverted()
                || folders.stream().anyMatch(MetasrvFolder::isFrozen)) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the old state is needed until the conversion has ended; run 'terrane upgrade'"
                            + " without --delete-old first");
        }
        var objects = store.list(ConversionStore.OLD);
        for (int i = 0; i < objects.size(); i++) {
            screen.progress("deleting: %,d of %,d objects".formatted(i, objects.size()));
            store.delete(objects.get(i).name());
        }
        folders.forEach(MetasrvFolder::deleteOldState);
    }
}
