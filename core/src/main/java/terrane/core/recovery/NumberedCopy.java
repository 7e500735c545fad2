package terrane.core.recovery;

/// A copy of the catalog with its place among the others.
///
/// @param number from 1
/// @param isRecovered whether `terrane recover catalog` has made it, and not a metasrv
public record NumberedCopy(long number, boolean isRecovered, CatalogCopy copy) {}
