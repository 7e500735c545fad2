package terrane.query.sql.analyze;

import terrane.query.sql.tree.RelationNode;

import java.util.Optional;

/// One of the two columns that `USING` or `NATURAL` compares.
///
/// @param relation that has it; empty if a FULL JOIN has made it of two
/// @param isShownUnmatched whether its values count also where this join finds no match for them
public record JoinKey(Field field, Optional<RelationNode> relation, boolean isShownUnmatched) {}
