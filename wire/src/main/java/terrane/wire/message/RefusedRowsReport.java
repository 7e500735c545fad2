package terrane.wire.message;

import terrane.core.Address;
import terrane.core.table.TableName;

import java.time.Instant;
import java.util.Optional;

/// The rows of one protocol and table that one frontend has refused for one reason.
///
/// @param at when it refused the last of them
/// @param count all so far, so that a repeated report changes nothing
public record RefusedRowsReport(
        Instant at,
        String protocol,
        TableName table,
        String reason,
        String excerpt,
        long count,
        String client,
        Optional<String> user,
        Address frontend) {}
