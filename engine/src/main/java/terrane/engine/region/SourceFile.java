package terrane.engine.region;

import terrane.engine.manifest.Manifest;

import java.nio.file.Path;

/// A data file of the region, and the path of its local copy.
///
/// @param path inside one of the folders that [DuckDatabase] may read, until the scan is closed
public record SourceFile(Path path, Manifest.DataFile file) {}
