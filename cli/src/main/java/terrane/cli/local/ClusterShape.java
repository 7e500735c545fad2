package terrane.cli.local;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The number of nodes of each role in a local cluster, and their ports.
///
/// @param portOffset added to every port
public record ClusterShape(int metasrvs, int datanodes, int portOffset) {
    private static final String HOST = "127.0.0.1";
    private static final int PORTS_PER_NODE = 10;

    /// Ports of datanodes are 4101 to 4190.
    private static final int DATANODES_MAX = 9;

    /// The highest port is 9193.
    private static final int PORT_OFFSET_MAX = 65_535 - 9_193;

    /// Clusters whose offsets are multiples of this share no port, however many nodes they have.
    private static final int OFFSET_STEP = 2_000;

    /// The "bad ports" of the Fetch standard that a frontend can get. Browsers do not connect to
    /// them.
    private static final Set<Integer> BAD_PORTS =
            Set.of(
                    4045, 4190, 5060, 5061, 6000, 6566, 6665, 6666, 6667, 6668, 6669, 6679, 6697,
                    10080);

    public ClusterShape {
        if (metasrvs != 1 && metasrvs != 3) {
            throw invalid("--metasrvs must be 1 or 3, not %d", metasrvs);
        }
        if (datanodes < 1 || datanodes > DATANODES_MAX) {
            throw invalid("--datanodes must be from 1 to 9, not %d", datanodes);
        }
        if (portOffset < 0 || portOffset > PORT_OFFSET_MAX) {
            throw invalid("--port-offset must be from 0 to 56342, not %d", portOffset);
        }
    }

    private static TerraneException.Rejected invalid(String format, int value) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, format, value);
    }

    private int port(int first, int node) {
        return first + PORTS_PER_NODE * node + portOffset;
    }

    /// Returns the value of `metasrv.members`.
    String members() {
        return IntStream.range(0, metasrvs)
                .mapToObj(i ->
                        "%d:%s:%d:%d:%d"
                                .formatted(i, HOST, port(3001, i), port(3002, i), port(3003, i)))
                .collect(Collectors.joining(","));
    }

    /// Returns the address of the admin API.
    public Address metasrvHttp(int i) {
        return new Address(HOST, port(3002, i));
    }

    public List<Address> metasrvHttps() {
        return IntStream.range(0, metasrvs).mapToObj(this::metasrvHttp).toList();
    }

    Address datanodeRpc(int i) {
        return new Address(HOST, port(4101, i));
    }

    Address datanodeHttp(int i) {
        return new Address(HOST, port(4102, i));
    }

    /// Returns the address for SQL and line protocol.
    public Address frontendHttp() {
        return new Address(HOST, port(4000, 0));
    }

    public boolean canBrowsersOpenConsole() {
        return !BAD_PORTS.contains(frontendHttp().port());
    }

    Address frontendGrpc() {
        return new Address(HOST, port(4001, 0));
    }

    Address frontendMySql() {
        return new Address(HOST, port(4002, 0));
    }

    /// Returns the address for PostgreSQL's clients.
    Address frontendPostgres() {
        return new Address(HOST, port(4003, 0));
    }

    /// @param usual 4317 for gRPC, 4318 for HTTP
    Address frontendOtlp(int usual) {
        return new Address(HOST, port(usual, 0));
    }

    Address broker() {
        return new Address(HOST, port(9192, 0));
    }

    int brokerController() {
        return port(9193, 0);
    }

    /// @param owner the node that needs the port
    record Port(int port, String owner) {}

    List<Port> ports() {
        var metasrvPorts =
                IntStream.range(0, metasrvs)
                        .boxed()
                        .flatMap(i ->
                                IntStream.of(3001, 3002, 3003)
                                        .mapToObj(p -> new Port(port(p, i), "metasrv " + i)));
        var datanodePorts =
                IntStream.range(0, datanodes)
                        .boxed()
                        .flatMap(i ->
                                IntStream.of(4101, 4102)
                                        .mapToObj(p -> new Port(port(p, i), "datanode " + i)));
        var others =
                Stream.of(
                        new Port(frontendHttp().port(), "frontend"),
                        new Port(frontendGrpc().port(), "frontend"),
                        new Port(frontendMySql().port(), "frontend"),
                        new Port(frontendPostgres().port(), "frontend"),
                        new Port(broker().port(), "broker"),
                        new Port(brokerController(), "broker"));
        return Stream.of(metasrvPorts, datanodePorts, others).flatMap(ports -> ports).toList();
    }

    /// Refuses to start a cluster if one of its ports is taken.
    ///
    /// @throws TerraneException.Rejected if another program listens on a port; it names the port
    void checkPortsAreFree() {
        var taken = takenPort();
        if (taken.isPresent()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "port %d, which the %s needs, is in use by another program; stop that program,"
                            + " or start a new cluster with %s",
                    taken.get().port(),
                    taken.get().owner(),
                    freeOffset()
                            .map("--port-offset %d, whose ports are free"::formatted)
                            .orElse("another --port-offset"));
        }
    }

    private Optional<Port> takenPort() {
        return ports().stream().filter(port -> !isFree(port.port())).findFirst();
    }

    /// Returns the lowest round offset at which nothing listens on the ports of this shape.
    private Optional<Integer> freeOffset() {
        return IntStream.iterate(
                        OFFSET_STEP,
                        offset -> offset <= PORT_OFFSET_MAX,
                        offset -> offset + OFFSET_STEP)
                .mapToObj(offset -> new ClusterShape(metasrvs, datanodes, offset))
                .filter(shape -> shape.canBrowsersOpenConsole() && shape.takenPort().isEmpty())
                .map(ClusterShape::portOffset)
                .findFirst();
    }

    private static boolean isFree(int port) {
        try (var socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
