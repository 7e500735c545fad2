package terrane.core.recovery;

import terrane.core.ClusterId;

import java.util.List;
import java.util.Optional;

/// The part of shared storage that metasrvs and recoveries use. Every method blocks, and throws
/// [terrane.core.TerraneException.Unavailable] if the storage does not reply.
public interface RecoveryRecords {
    /// @throws terrane.core.TerraneException.Rejected if the storage belongs to another cluster
    void checkOwner(ClusterId cluster) throws InterruptedException;

    /// The numbers of the stored copies, ascending.
    List<Long> copyNumbers() throws InterruptedException;

    /// @return empty if there is no such copy
    /// @throws terrane.core.TerraneException.Corrupt if it is damaged
    Optional<NumberedCopy> readCopy(long number) throws InterruptedException;

    /// @return false if the number is taken, or it is not known whether the copy was created
    boolean createCopy(NumberedCopy copy) throws InterruptedException;

    void deleteCopy(long number) throws InterruptedException;

    /// All replacements that were ever decided, the latest generations first.
    List<WalReplacement> replacements() throws InterruptedException;
}
