package terrane.query.sql.cut;

import terrane.core.scan.PieceRequest;
import terrane.core.table.ColumnType;
import terrane.query.plan.TableScan;
import terrane.query.sql.tree.RelationNode;

import java.util.List;
import java.util.Optional;

/// A piece that has been found, with the changes that the tree needs for it.
///
/// @param late the constants that it needs
/// @param changes all but that of the mention itself
record Cut(
        TableScan scan,
        RelationNode mention,
        PieceRequest request,
        List<ColumnType> partTypes,
        List<ScanConstants.Late> late,
        List<Runnable> changes,
        String reason,
        Optional<TopGuess> guess) {}
