package terrane.engine.filter;

import terrane.core.scan.PieceRequest;

/// Counts the rows that the threads of a scan have read and sent. Safe for many threads.
public final class PassedRows {
    /// To send a row takes about as long as two datanodes need for so many in DuckDB.
    private static final int SENT_ROW_COST = 16;

    private long readCount;
    private long sentCount;

    /// @return whether DuckDB would be faster; see [PieceRequest#mayBeCutAgain]
    public synchronized boolean areManyWith(long read, long sent) {
        readCount += read;
        sentCount += sent;
        return sentCount > PieceRequest.FEW_ROWS && sentCount > readCount / SENT_ROW_COST;
    }
}
