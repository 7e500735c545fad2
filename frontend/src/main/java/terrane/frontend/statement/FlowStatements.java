package terrane.frontend.statement;

import terrane.core.catalog.ObjectKey;
import terrane.frontend.session.Session;
import terrane.query.sql.parse.Statement;

/// What statements ask of the job that runs flows.

public interface FlowStatements {
    void create(Statement.CreateFlow create, Session session) throws InterruptedException;

    /// Blocks until the sink has the results of all rows that were acknowledged before.
    ///
    /// @return the number of rows written
    long flush(ObjectKey flow) throws InterruptedException;
}
