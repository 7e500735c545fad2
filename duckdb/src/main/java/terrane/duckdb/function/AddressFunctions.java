package terrane.duckdb.function;

import static org.duckdb.DuckDBColumnType.BOOLEAN;
import static org.duckdb.DuckDBColumnType.DOUBLE;
import static org.duckdb.DuckDBColumnType.UINTEGER;
import static org.duckdb.DuckDBColumnType.VARCHAR;

import static terrane.duckdb.function.Arguments.quoted;
import static terrane.duckdb.function.Arguments.refused;

import com.google.common.net.InetAddresses;

import java.math.BigInteger;
import java.net.Inet4Address;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.regex.Pattern;

/// Addresses and networks of IPv4 and IPv6. Where IPv6 is expected, an address of IPv4 stands for
/// `::ffff:` and its 32 bits. No function looks a name up.
final class AddressFunctions {
    private static final int BITS = 128;
    private static final BigInteger MAPPED = BigInteger.valueOf(0xFFFF);
    private static final Pattern HEX = Pattern.compile("[0-9a-fA-F]{32}");
    private static final Pattern ADDRESS = Pattern.compile("[0-9a-fA-F:.]{2,45}");
    private static final Pattern NETWORK =
            Pattern.compile("([^/]+)/(12[0-8]|1[01][0-9]|[0-9]{1,2})");

    private static final Pattern BYTE =
            Pattern.compile("\\s*0*(25[0-5]|2[0-4][0-9]|1?[0-9]{1,2})\\s*");

    private record Ipv4Network(long address, int hostBits) {}

    private record Ipv6Network(BigInteger address, int hostBits) {}

    private AddressFunctions() {}

    static void register(Connection c) throws SQLException {
        new Signature("ipv4_string_to_num", UINTEGER, VARCHAR)
                .register(c, row -> ipv4(row.text(0), 4));
        new Signature("__ipv4_network", VARCHAR, VARCHAR, DOUBLE)
                .register(
                        c,
                        row ->
                                ipv4Network(
                                        ipv4(row.text(0), 1),
                                        row.integer(1, "a prefix", 0, Integer.SIZE)));
        new Signature("__ipv4_usual_network", VARCHAR, VARCHAR)
                .register(c, row -> usualIpv4Network(row.text(0)));
        new Signature("ipv4_in_range", BOOLEAN, VARCHAR, VARCHAR)
                .register(
                        c,
                        row ->
                                isIn(
                                        ipv4(row.text(0), 4),
                                        row.parsed(
                                                1,
                                                Ipv4Network.class,
                                                AddressFunctions::ipv4Range)));
        new Signature("__ipv6_hex", VARCHAR, VARCHAR)
                .register(c, row -> "%032x".formatted(parse(row.text(0))));
        new Signature("__ipv6_text", VARCHAR, VARCHAR).register(c, row -> ofHex(row.text(0)));
        new Signature("__ipv6_network", VARCHAR, VARCHAR, DOUBLE)
                .register(
                        c,
                        row ->
                                network(
                                        completed(row.text(0)),
                                        row.integer(1, "a prefix", 0, BITS)));
        new Signature("__ipv6_usual_network", VARCHAR, VARCHAR)
                .register(c, row -> usualNetwork(completed(row.text(0))));
        new Signature("ipv6_in_range", BOOLEAN, VARCHAR, VARCHAR)
                .register(
                        c,
                        row ->
                                isIn(
                                        parse(row.text(0)),
                                        row.parsed(
                                                1,
                                                Ipv6Network.class,
                                                AddressFunctions::ipv6Range)));
    }

    /// @param partsMin how many of the four numbers must be written. The others are 0
    private static long ipv4(String text, int partsMin) {
        String[] parts = text.split("\\.", -1);
        long address = 0;
        for (String part : parts) {
            var digits = BYTE.matcher(part);
            if (parts.length < partsMin || parts.length > Integer.BYTES || !digits.matches()) {
                throw refused(
                        "%s is no address of IPv4; write one like '192.168.0.1'", quoted(text));
            }
            address = address << Byte.SIZE | Integer.parseInt(digits.group(1));
        }
        return address << (Byte.SIZE * (Integer.BYTES - parts.length));
    }

    private static String ipv4Network(long address, int prefix) {
        long first = address & (-1L << (Integer.SIZE - prefix));
        return InetAddresses.fromInteger((int) first).getHostAddress() + "/" + prefix;
    }

    /// As long as the numbers that are written; of all four, without the last zeros.
    private static String usualIpv4Network(String text) {
        long address = ipv4(text, 1);
        int written = text.split("\\.", -1).length;
        int zeros = Integer.numberOfTrailingZeros((int) address) / Byte.SIZE;
        return ipv4Network(
                address, Byte.SIZE * (written < Integer.BYTES ? written : written - zeros));
    }

    private static boolean isIn(long address, Ipv4Network network) {
        return (address ^ network.address()) >> network.hostBits() == 0;
    }

    private static boolean isIn(BigInteger address, Ipv6Network network) {
        return address.xor(network.address()).bitLength() <= network.hostBits();
    }

    private static Ipv4Network ipv4Range(String network) {
        var parts = NETWORK.matcher(network.strip());
        int hostBits = parts.matches() ? Integer.SIZE - Integer.parseInt(parts.group(2)) : -1;
        if (hostBits < 0) {
            throw refused("%s is no network of IPv4; write one like '10.0.0.0/8'", quoted(network));
        }
        return new Ipv4Network(ipv4(parts.group(1), 4), hostBits);
    }

    private static BigInteger parse(String text) {
        String address = text.strip();
        if (!ADDRESS.matcher(address).matches() || !InetAddresses.isInetAddress(address)) {
            throw refused("%s is no address of IPv6; write one like '2001:db8::1'", quoted(text));
        }
        var parsed = InetAddresses.forString(address);
        var number = InetAddresses.toBigInteger(parsed);
        return parsed instanceof Inet4Address ? MAPPED.shiftLeft(Integer.SIZE).or(number) : number;
    }

    /// Also reads the beginning of an address, such as `2001:db8`.
    private static BigInteger completed(String text) {
        String start = text.strip();
        String whole = start + (start.endsWith(":") ? ":" : "::");
        boolean isStart =
                !start.isEmpty()
                        && ADDRESS.matcher(whole).matches()
                        && InetAddresses.isInetAddress(whole);
        return parse(isStart ? whole : text);
    }

    private static String ofHex(String digits) {
        if (!HEX.matcher(digits).matches()) {
            throw refused(
                    "an address of IPv6 has 16 bytes or 32 hexadecimal digits, not %s",
                    quoted(digits));
        }
        return text(new BigInteger(digits, 16));
    }

    private static String text(BigInteger address) {
        return address.shiftRight(Integer.SIZE).equals(MAPPED)
                ? "::ffff:" + InetAddresses.fromInteger(address.intValue()).getHostAddress()
                : InetAddresses.toAddrString(InetAddresses.fromIPv6BigInteger(address));
    }

    private static String network(BigInteger address, int prefix) {
        return text(address.shiftRight(BITS - prefix).shiftLeft(BITS - prefix)) + "/" + prefix;
    }

    /// The block for documentation or of link-local addresses, else without the last zero bytes.
    private static String usualNetwork(BigInteger address) {
        if (isIn(address, ipv6Range("2001:db8::/32"))) {
            return network(address, 32);
        }
        if (isIn(address, ipv6Range("fe80::/64"))) {
            return network(address, 16);
        }
        int prefix = BITS - address.getLowestSetBit() / Byte.SIZE * Byte.SIZE;
        return network(address, address.signum() == 0 ? BITS : prefix < 16 ? 64 : prefix);
    }

    private static Ipv6Network ipv6Range(String network) {
        var parts = NETWORK.matcher(network.strip());
        if (!parts.matches() || !parts.group(1).contains(":")) {
            throw refused(
                    "%s is no network of IPv6; write one like '2001:db8::/32'", quoted(network));
        }
        return new Ipv6Network(parse(parts.group(1)), BITS - Integer.parseInt(parts.group(2)));
    }
}
