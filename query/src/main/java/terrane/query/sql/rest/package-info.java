/// Translates the rest of a statement into steps that need no DuckDB. Types come from DuckDB's
/// binder. Whatever is not known here, mistakes included, ends the attempt with an
/// [terrane.query.plan.OtherQueryException], and is left to DuckDB.
@NullMarked
package terrane.query.sql.rest;

import org.jspecify.annotations.NullMarked;
