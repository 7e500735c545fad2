package terrane.cli.role;

import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Replies to the requests about topics as a broker that is not Kafka may: it knows only older
/// versions of them, without ACLs, topic ids or brokers that are down, and it reports only some
/// settings. It stores no records.
final class TerseBroker implements AutoCloseable {
    private static final Map<ApiKeys, Integer> VERSIONS =
            Map.of(
                    ApiKeys.API_VERSIONS,
                    4,
                    ApiKeys.METADATA,
                    7,
                    ApiKeys.CREATE_TOPICS,
                    5,
                    ApiKeys.DESCRIBE_CONFIGS,
                    4,
                    ApiKeys.LIST_OFFSETS,
                    4);

    private static final List<String> UNREPORTED =
            List.of("unclean.leader.election.enable", "min.insync.replicas", "flush.messages");

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Map<String, Map<String, String>> topics = new ConcurrentHashMap<>();

    TerseBroker() throws IOException {
        Thread.ofVirtual().start(this::accept);
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    void delete(String topic) {
        topics.remove(topic);
    }

    private void accept() {
        try {
            while (true) {
                var socket = server.accept();
                Thread.ofVirtual().start(() -> serve(socket));
            }
        } catch (IOException e) {
            // It is closed.
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            var in = new DataInputStream(socket.getInputStream());
            var out = new DataOutputStream(socket.getOutputStream());
            while (true) {
                var bytes = ByteBuffer.wrap(in.readNBytes(in.readInt()));
                var header = RequestHeader.parse(bytes);
                var request =
                        AbstractRequest.parseRequest(
                                        header.apiKey(),
                                        header.apiVersion(),
                                        new ByteBufferAccessor(bytes))
                                .request;
                var replyHeader = header.toResponseHeader();
                var reply =
                        RequestUtils.serialize(
                                replyHeader.data(),
                                replyHeader.headerVersion(),
                                reply(request),
                                header.apiVersion());
                var replyBytes = new byte[reply.remaining()];
                reply.get(replyBytes);
                out.writeInt(replyBytes.length);
                out.write(replyBytes);
            }
        } catch (IOException e) {
            // The client has gone.
        }
    }

    private ApiMessage reply(AbstractRequest request) {
        return switch (request) {
            case ApiVersionsRequest _ -> versions();
            case MetadataRequest metadata -> metadata(metadata);
            case CreateTopicsRequest create -> create(create);
            case DescribeConfigsRequest describe -> settings(describe);
            case ListOffsetsRequest list -> offsets(list);
            default -> throw new AssertionError("not announced: " + request.apiKey());
        };
    }

    private static ApiMessage versions() {
        var reply = new ApiVersionsResponseData();
        VERSIONS.forEach((key, version) ->
                reply.apiKeys()
                        .add(
                                new ApiVersionsResponseData.ApiVersion()
                                        .setApiKey(key.id)
                                        .setMaxVersion(version.shortValue())));
        return reply;
    }

    private ApiMessage metadata(MetadataRequest request) {
        var reply = new MetadataResponseData().setClusterId("terse").setControllerId(0);
        reply.brokers()
                .add(
                        new MetadataResponseData.MetadataResponseBroker()
                                .setHost("127.0.0.1")
                                .setPort(server.getLocalPort()));
        for (var name : request.isAllTopics() ? topics.keySet() : request.topics()) {
            var topic = new MetadataResponseData.MetadataResponseTopic().setName(name);
            if (topics.containsKey(name)) {
                topic.partitions()
                        .add(
                                new MetadataResponseData.MetadataResponsePartition()
                                        .setReplicaNodes(List.of(0))
                                        .setIsrNodes(List.of(0)));
            } else {
                topic.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
            }
            reply.topics().add(topic);
        }
        return reply;
    }

    private ApiMessage create(CreateTopicsRequest request) {
        var reply = new CreateTopicsResponseData();
        for (var topic : request.data().topics()) {
            var settings = new TreeMap<String, String>();
            topic.configs().forEach(each -> settings.put(each.name(), each.value()));
            UNREPORTED.forEach(settings::remove);
            topics.put(topic.name(), settings);
            reply.topics()
                    .add(new CreateTopicsResponseData.CreatableTopicResult().setName(topic.name()));
        }
        return reply;
    }

    private ApiMessage settings(DescribeConfigsRequest request) {
        var reply = new DescribeConfigsResponseData();
        for (var resource : request.data().resources()) {
            var result =
                    new DescribeConfigsResponseData.DescribeConfigsResult()
                            .setResourceType(resource.resourceType())
                            .setResourceName(resource.resourceName());
            topics.getOrDefault(resource.resourceName(), Map.of())
                    .forEach((name, value) ->
                            result.configs()
                                    .add(
                                            new DescribeConfigsResponseData
                                                            .DescribeConfigsResourceResult()
                                                    .setName(name)
                                                    .setValue(value)
                                                    .setConfigSource((byte) 1)));
            reply.results().add(result);
        }
        return reply;
    }

    private static ApiMessage offsets(ListOffsetsRequest request) {
        var reply = new ListOffsetsResponseData();
        for (var topic : request.topics()) {
            var end = new ListOffsetsResponseData.ListOffsetsPartitionResponse().setOffset(0);
            reply.topics()
                    .add(
                            new ListOffsetsResponseData.ListOffsetsTopicResponse()
                                    .setName(topic.name())
                                    .setPartitions(List.of(end)));
        }
        return reply;
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
