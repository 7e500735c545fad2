package terrane.core;

/// Id of a region: the table id (upper 32 bits) and the region's number (lower 32 bits). Printed as
/// one unsigned decimal: region 0 of table 1087 is `4668629450752`.
public record RegionId(long value) implements Comparable<RegionId> {
    /// @param parameter name of the parameter, for the error message
    /// @throws TerraneException.Rejected if `text` is not an unsigned 64-bit decimal
    public static RegionId parse(String parameter, String text) {
        return new RegionId(
                IntegerParser.parse(parameter, text, IntegerParser.UNSIGNED, "4398046511104"));
    }

    public TableId table() {
        return new TableId((int) (value >>> 32));
    }

    public int number() {
        return (int) value;
    }

    @Override
    public int compareTo(RegionId other) {
        return Long.compareUnsigned(value, other.value);
    }

    /// The hash of a `long` is the same for region 1 of table 2 and region 2 of table 1.
    @Override
    public int hashCode() {
        return table().value() * 0x9E3779B9 + number();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RegionId that && value == that.value;
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(value);
    }
}
