package terrane.core.table;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionExpr.And;
import terrane.core.partition.PartitionExpr.Comparison;
import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.partition.PartitionExpr.Or;
import terrane.core.partition.PartitionHash;
import terrane.core.partition.PartitionRule;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The bytes of tables, their partition rules and their routes, in the metasrv's log and on the
/// wire. Tag numbers are never changed and never reused.
public final class TableCodec {
    /// An expression of one comparison has depth 1. A rule is as deep as its text has operators in
    /// a row, and no statement has thousands; a stack of 1,000 reads is far below its end.
    private static final int EXPR_DEPTH_MAX = 1_000;

    /// In place of the tag of a rule's only expression: a version and numbers of regions follow.
    private static final int VERSIONED = 5;

    private static final int WITH_LOOSE_CUTS = 6;

    /// The kind of a hash.
    private static final int OF_BATCHES = 2;

    private TableCodec() {}

    public static void table(ByteWriter out, Table table) {
        CoreTypeCodec.table(out, table.id());
        name(out, table.name());
        table.schema().encode(out);
        rule(out, table.partitions());
    }

    public static Table table(ByteReader in) {
        return new Table(CoreTypeCodec.table(in), name(in), TableSchema.decode(in), rule(in));
    }

    public static void name(ByteWriter out, TableName name) {
        out.string(name.catalog()).string(name.schema()).string(name.table());
    }

    public static TableName name(ByteReader in) {
        return new TableName(in.string(), in.string(), in.string());
    }

    public static void options(ByteWriter out, SortedMap<String, String> options) {
        out.list(
                options.entrySet(),
                (o, entry) -> o.string(entry.getKey()).string(entry.getValue()));
    }

    public static SortedMap<String, String> options(ByteReader in) {
        var options = new TreeMap<String, String>();
        int count = in.count(2);
        for (int i = 0; i < count; i++) {
            options.put(in.string(), in.string());
        }
        return Collections.unmodifiableSortedMap(options);
    }

    public static void rule(ByteWriter out, PartitionRule rule) {
        out.list(rule.columns(), ByteWriter::string);
        if (rule.version() > 0) {
            out.varint(1)
                    .u8(rule.loose().isEmpty() ? VERSIONED : WITH_LOOSE_CUTS)
                    .varint(rule.version());
            out.list(rule.numbers(), (o, number) -> o.varint(number));
            if (!rule.loose().isEmpty()) {
                out.list(rule.loose(), (o, number) -> o.varint(number));
            }
        }
        out.list(rule.regions(), TableCodec::expr);
    }

    public static PartitionRule rule(ByteReader in) {
        var columns = in.list(ByteReader::string);
        var shares = new ArrayList<PartitionExpr>();
        for (int left = in.count(1); left > 0; left--) {
            int tag = in.u8();
            if ((tag == VERSIONED || tag == WITH_LOOSE_CUTS) && left == 1 && shares.isEmpty()) {
                return versioned(in, columns, tag == WITH_LOOSE_CUTS);
            }
            shares.add(expr(in, tag, EXPR_DEPTH_MAX));
        }
        return new PartitionRule(columns, shares);
    }

    private static PartitionRule versioned(ByteReader in, List<String> columns, boolean hasLoose) {
        int version = in.varint32();
        var numbers = in.list(ByteReader::varint32);
        List<Integer> loose = hasLoose ? in.list(ByteReader::varint32) : List.of();
        List<PartitionExpr> shares = in.list(TableCodec::expr);
        if (version == 0 || numbers.size() != Math.max(1, shares.size())) {
            throw in.corrupt(
                    "partition map: version=%d regions=%d".formatted(version, numbers.size()));
        }
        return new PartitionRule(columns, shares, version, numbers, loose);
    }

    public static PartitionExpr expr(ByteReader in) {
        return expr(in, in.u8(), EXPR_DEPTH_MAX);
    }

    public static void hash(ByteWriter out, PartitionHash hash) {
        out.varint(hash.leadId()).u8(hash.isOfBatches() ? OF_BATCHES : hash.isLeadHex() ? 1 : 0);
    }

    public static PartitionHash hash(ByteReader in) {
        int lead = in.varint32();
        int kind = in.u8();
        if (kind == OF_BATCHES && lead == PartitionHash.NO_LEAD) {
            return PartitionHash.OF_BATCHES;
        }
        if (kind >= OF_BATCHES) {
            throw in.corrupt("unknown kind of hash " + kind);
        }
        return new PartitionHash(lead, kind == 1);
    }

    public static void expr(ByteWriter out, PartitionExpr expr) {
        switch (expr) {
            case And and -> {
                expr(out.u8(1), and.lhs());
                expr(out, and.rhs());
            }
            case Or or -> {
                expr(out.u8(2), or.lhs());
                expr(out, or.rhs());
            }
            case Comparison c -> {
                operator(out.u8(3).string(c.column()), c.operator());
                literal(out, c.value());
            }
            case PartitionExpr.HashRange range -> {
                hash(out.u8(4), range.hash());
                out.i64(range.first()).i64(range.last());
            }
        }
    }

    private static PartitionExpr expr(ByteReader in, int tag, int depth) {
        if (depth == 0) {
            throw in.corrupt("expression deeper than " + EXPR_DEPTH_MAX);
        }
        return switch (tag) {
            case 1 -> new And(expr(in, in.u8(), depth - 1), expr(in, in.u8(), depth - 1));
            case 2 -> new Or(expr(in, in.u8(), depth - 1), expr(in, in.u8(), depth - 1));
            case 4 -> new PartitionExpr.HashRange(hash(in), in.i64(), in.i64());
            case 3 -> new Comparison(in.string(), operator(in), literal(in));
            default -> throw in.corrupt("unknown partition expression " + tag);
        };
    }

    public static void operator(ByteWriter out, Operator operator) {
        out.u8(
                switch (operator) {
                    case EQ -> 1;
                    case NOT_EQ -> 2;
                    case LT -> 3;
                    case LT_EQ -> 4;
                    case GT -> 5;
                    case GT_EQ -> 6;
                });
    }

    public static Operator operator(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case 1 -> Operator.EQ;
            case 2 -> Operator.NOT_EQ;
            case 3 -> Operator.LT;
            case 4 -> Operator.LT_EQ;
            case 5 -> Operator.GT;
            case 6 -> Operator.GT_EQ;
            default -> throw in.corrupt("unknown operator " + tag);
        };
    }

    public static void literal(ByteWriter out, Literal literal) {
        switch (literal) {
            case Literal.Text text -> out.u8(1).string(text.value());
            case Literal.Whole whole -> out.u8(2).signed(whole.value());
            case Literal.Real real -> out.u8(3).i64(Double.doubleToRawLongBits(real.value()));
        }
    }

    public static Literal literal(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case 1 -> new Literal.Text(in.string());
            case 2 -> new Literal.Whole(in.signed());
            case 3 -> new Literal.Real(Double.longBitsToDouble(in.i64()));
            default -> throw in.corrupt("unknown literal " + tag);
        };
    }

    public static void route(ByteWriter out, TableRoute route) {
        CoreTypeCodec.table(out, route.table());
        out.varint(route.version()).list(route.regions(), TableCodec::regionRoute);
    }

    public static TableRoute route(ByteReader in) {
        return new TableRoute(
                CoreTypeCodec.table(in), in.varint(), in.list(TableCodec::regionRoute));
    }

    private static void regionRoute(ByteWriter out, TableRoute.RegionRoute route) {
        CoreTypeCodec.region(out, route.region());
        CoreTypeCodec.epoch(out, route.epoch());
        out.optional(
                route.leader(),
                (o, leader) -> {
                    CoreTypeCodec.node(o, leader.node());
                    CoreTypeCodec.address(o, leader.address());
                });
        out.bool(route.handingOver());
    }

    private static TableRoute.RegionRoute regionRoute(ByteReader in) {
        return new TableRoute.RegionRoute(
                CoreTypeCodec.region(in),
                CoreTypeCodec.epoch(in),
                in.optional(each ->
                        new TableRoute.Leader(
                                CoreTypeCodec.node(each), CoreTypeCodec.address(each))),
                in.bool());
    }
}
