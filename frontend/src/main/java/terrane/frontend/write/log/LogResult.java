package terrane.frontend.write.log;

import terrane.core.TerraneException;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// What became of the logs of a request.
///
/// @param failures by the numbers of the logs, from 0: `Rejected` for one that is refused for good,
///   anything else for one that the sender should repeat
/// @param writtenRows without the logs that a filter has left out
/// @param incomplete if some should be repeated: `Unavailable` if nothing was written, else
///   `Uncertain`
/// @param warning why rows of [LogRequest#addSummary] were refused
public record LogResult(
        SortedMap<Integer, TerraneException> failures,
        long writtenRows,
        Optional<TerraneException> incomplete,
        Optional<String> warning) {

    /// For protocols that can only ask for the whole request again.
    ///
    /// @return the reason for each refused log
    /// @throws TerraneException if the sender should repeat the request
    public List<String> refusalsOrThrow() {
        if (incomplete.isPresent()) {
            throw incomplete.get();
        }
        return failures.values().stream().map(TerraneException::text).toList();
    }
}
