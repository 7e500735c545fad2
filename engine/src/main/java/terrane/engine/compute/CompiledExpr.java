package terrane.engine.compute;

import java.io.IOException;

/// A compiled [RowExpr].
///
/// @param step returns a vector that is valid until its next call
record CompiledExpr(boolean isReal, Step step) {
    interface Step {
        RowVector apply(RowBlock block) throws IOException;
    }

    RowVector of(RowBlock block) throws IOException {
        return step.apply(block);
    }
}
