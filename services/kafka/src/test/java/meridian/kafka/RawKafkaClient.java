package meridian.kafka;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.List;
import meridian.base.Machine;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;

/** One connection, which unlike Kafka's clients is never reopened. */
final class RawKafkaClient implements AutoCloseable {
    private final Socket socket;

    RawKafkaClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
    }

    List<String> apiVersions() throws IOException {
        return ((ApiVersionsResponse) send(new ApiVersionsRequest.Builder().build()))
                .data().apiKeys().stream().map(String::valueOf).toList();
    }

    /** @param topic null for all */
    MetadataResponse metadata(@Nullable String topic) throws IOException {
        return (MetadataResponse)
                send(new MetadataRequest.Builder(topic == null ? null : List.of(topic), topic == null).build());
    }

    /** Sends one message of an idempotent producer to partition 0, and returns its offset or the error. */
    String produce(String topic, int sequence) throws IOException {
        ProduceRequestData data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        data.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setTopicId(metadata(topic)
                                .topicMetadata()
                                .iterator()
                                .next()
                                .topicId())
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setRecords(MemoryRecords.withIdempotentRecords(
                                        Compression.NONE,
                                        4711,
                                        (short) 0,
                                        sequence,
                                        new SimpleRecord(Machine.clock().unixMillis(), new byte[1]))))));
        var result = ((ProduceResponse) send(ProduceRequest.builder(data).build()))
                .data()
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst();
        return result.errorCode() == 0
                ? "offset " + result.baseOffset()
                : Errors.forCode(result.errorCode()).name();
    }

    private AbstractResponse send(AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "test", 1);
        ByteBuffer bytes = request.serializeWithHeader(header);
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(bytes.remaining());
        Channels.newChannel(out).write(bytes);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
