package meridian.kafka;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import meridian.access.AuditEntry;
import meridian.base.Bytes;
import meridian.component.Topics;
import meridian.kafka.feed.Feeds;
import meridian.server.PipeRpc;
import meridian.server.PipeRpc.Method;
import meridian.server.TlsFiles;
import meridian.store.feed.FeedStore;
import meridian.store.feed.FeedStore.Page;
import meridian.store.feed.FeedStore.Query;
import org.jspecify.annotations.Nullable;

/** The calls between a node and Kafka's process. */
final class BrokerApi {
    // To Kafka's process.
    static final Method<Launch, Boolean> FORMAT = new Method<>("format", Launch.class, Boolean.class);
    static final Method<Launch, Boolean> START = new Method<>("start", Launch.class, Boolean.class);
    static final Method<Heartbeat, Boolean> HEARTBEAT = new Method<>("heartbeat", Heartbeat.class, Boolean.class);
    static final Method<Feeds.Wanted, Boolean> SET_FEEDS = new Method<>("set-feeds", Feeds.Wanted.class, Boolean.class);
    static final Method<Boolean, Broker.Load> LOAD = new Method<>("load", Boolean.class, Broker.Load.class);
    static final Method<Topics.Read, Topics.Page> READ_MESSAGES =
            new Method<>("read-messages", Topics.Read.class, Topics.Page.class);
    static final Method<Boolean, Boolean> STOP = new Method<>("stop", Boolean.class, Boolean.class);

    static final Method<SimulatedLinks.Shapes, Boolean> SET_LINKS =
            new Method<>("set-links", SimulatedLinks.Shapes.class, Boolean.class);

    /** The users and roles, encoded by {@code AccessCodec}. */
    static final Method<Bytes, Boolean> SET_ACCESS = new Method<>("set-access", Bytes.class, Boolean.class);

    // To the node.
    static final Method<AuditEntry, Boolean> AUDIT = new Method<>("audit", AuditEntry.class, Boolean.class);
    static final Method<FeedStore.Query, FeedStore.Page> READ =
            new Method<>("read", FeedStore.Query.class, FeedStore.Page.class);
    static final Method<FeedStore.Deletion, Boolean> DELETE =
            new Method<>("delete", FeedStore.Deletion.class, Boolean.class);

    /** Returns the caller, encoded by {@code AccessCodec}; empty if the login failed. */
    static final Method<Login, Bytes> LOGIN = new Method<>("login", Login.class, Bytes.class);

    private BrokerApi() {}

    /** @param diskRefusal why writes are refused; empty if they are not */
    record Heartbeat(long unixMillis, String diskRefusal) {}

    record Login(String name, String secret, String host) {}

    /** The node's store, called from Kafka's process. */
    record RemoteFeedStore(PipeRpc node) implements FeedStore {
        @Override
        public Page read(Query query) throws InterruptedException, ExecutionException {
            return node.call(READ, query).get();
        }

        @Override
        public void delete(Deletion deletion) throws InterruptedException, ExecutionException {
            node.call(DELETE, deletion).get();
        }
    }

    /**
     * @param brokers the {@link BrokerMap} as JSON
     * @param client settings for a superuser client of this broker
     * @param diskReserve in bytes
     */
    record Launch(
            String node,
            String brokers,
            Map<String, String> settings,
            Map<String, Object> client,
            long diskReserve,
            boolean shapingAllowed,
            @Nullable Tls clientTls,
            @Nullable Tls nodeTls) {}

    /** {@link TlsFiles} in JSON. */
    record Tls(String certificate, String key, @Nullable String authorities) {
        static @Nullable Tls of(Optional<TlsFiles> files) {
            return files.map(each -> new Tls(
                            each.certificate().toString(),
                            each.key().toString(),
                            each.authorities().map(Path::toString).orElse(null)))
                    .orElse(null);
        }

        static Optional<TlsFiles> files(@Nullable Tls tls) {
            return Optional.ofNullable(tls)
                    .map(each -> new TlsFiles(
                            Path.of(each.certificate),
                            Path.of(each.key),
                            Optional.ofNullable(each.authorities).map(Path::of)));
        }
    }
}
