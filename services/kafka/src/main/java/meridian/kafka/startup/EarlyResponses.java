package meridian.kafka.startup;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import meridian.base.Address;
import meridian.kafka.membership.BrokerMap;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/**
 * The node's responses to the two requests whose default timeouts are shorter than a broker's start: ApiVersions (1 s
 * in KafkaJS, 2 s in kafka-python), and the metadata of a cluster that has no topics yet (5 s in kcat).
 */
public final class EarlyResponses {
    private static final int BROKERS_TIMEOUT_SECONDS = 4;

    private final Runnable startBroker;
    private final CompletableFuture<Optional<MetadataResponseData>> metadata = new CompletableFuture<>();

    public EarlyResponses(Runnable startBroker) {
        this.startBroker = startBroker;
    }

    /** @param advertised where clients reach this node's broker */
    public void brokersAgreed(BrokerMap brokers, String node, Address advertised) {
        int id = brokers.of(node).id();
        MetadataResponseData empty =
                new MetadataResponseData().setClusterId(brokers.id()).setControllerId(id);
        empty.brokers()
                .add(new MetadataResponseData.MetadataResponseBroker()
                        .setNodeId(id)
                        .setHost(advertised.host())
                        .setPort(advertised.port()));
        boolean isNew = brokers.brokers().values().stream().noneMatch(BrokerMap.Entry::started);
        metadata.complete(Optional.of(empty).filter(_ -> isNew));
    }

    /** Empty if only the broker can respond. Blocks, and throws if the request is malformed. */
    Optional<ByteBuffer> to(byte[] request, boolean needsLogin) {
        ByteBuffer in = ByteBuffer.wrap(request);
        RequestHeader header = RequestHeader.parse(in);
        short version = header.apiVersion();
        Optional<? extends ApiMessage> body = Optional.empty();
        if (header.apiKey() == ApiKeys.API_VERSIONS && header.isApiVersionSupported()) {
            body = Optional.of(new ApiVersionsResponseData()
                    .setApiKeys(ApiVersionsResponse.filterApis(ApiMessageType.ListenerType.BROKER, false, false)));
        } else if (header.apiKey() == ApiKeys.METADATA && header.isApiVersionSupported() && !needsLogin) {
            body = metadata(new MetadataRequestData(new ByteBufferAccessor(in), version));
        }
        ResponseHeader response = header.toResponseHeader();
        return body.map(each -> RequestUtils.serialize(response.data(), response.headerVersion(), each, version));
    }

    /** A request that names a topic may create it. */
    private Optional<MetadataResponseData> metadata(MetadataRequestData request) {
        startBroker.run();
        return request.topics() != null && !request.topics().isEmpty()
                ? Optional.empty()
                : metadata.copy()
                        .completeOnTimeout(Optional.empty(), BROKERS_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .join();
    }
}
