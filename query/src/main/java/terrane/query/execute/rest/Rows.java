package terrane.query.execute.rest;

import java.util.List;

/// What a [Step] takes and gives.
record Rows(int count, List<CellColumn> columns) {
    Rows select(int[] rows) {
        return new Rows(rows.length, columns.stream().map(each -> each.select(rows)).toList());
    }

    List<CellColumn> compute(List<Term> terms) {
        return terms.stream().map(this::compute).toList();
    }

    CellColumn compute(Term term) {
        return switch (term) {
            case Term.Column column -> columns.get(column.place());
            case Term.Constant constant -> constant.cell().select(new int[count]);
            // As in DuckDB, a constant fails also without rows.
            case Term.Call call when count != 1 && !call.readsColumn() ->
                    new Rows(1, List.of()).compute(call).select(new int[count]);
            case Term.Call call ->
                    Operations.apply(call.operation(), compute(call.operands()), call.type());
        };
    }
}
