package meridian.kafka.broker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.base.Machine;
import meridian.cluster.Residencies;
import meridian.cluster.ResidencyTable;
import meridian.component.AccessFeed;
import meridian.component.NodeContext;
import meridian.kafka.TopicKind;
import meridian.kafka.feed.Feeds;
import meridian.kafka.membership.BrokerMap;
import meridian.server.ChildJvm;
import meridian.server.HandshakeSigner;
import meridian.server.PipeRpc;
import meridian.server.sandbox.Sandbox;
import meridian.store.feed.FeedStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's connection to the process that runs {@link BrokerMain}. */
public final class BrokerProcess implements AutoCloseable {
    static final String AOT_CACHE = "kafka.aot";

    private static final Logger LOG = LoggerFactory.getLogger(BrokerProcess.class);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(4);

    private final PipeRpc broker;
    private ResidencyTable sentResidencies = ResidencyTable.EMPTY;
    private CompletableFuture<?> sendingResidencies = CompletableFuture.completedFuture(true);
    private final AccessFeed access;
    private SimulatedLinks.Shapes sentLinks = SimulatedLinks.Shapes.NONE;

    private @Nullable BrokerMap sentBrokers;
    private volatile Broker.Load lastLoad = Broker.Load.UNKNOWN;

    public BrokerProcess(Process process, NodeContext node, FeedStore feeds, HandshakeSigner signer) {
        this.broker = PipeRpc.to(process);

        this.access = new AccessFeed(broker, node, TopicKind.IN_BACKUPS);
        broker.handle(BrokerApi.READ, feeds::read);
        broker.perform(BrokerApi.DELETE, feeds::delete);
        signer.serve(broker);
    }

    /** With the AOT cache of the node's build, if it has one. */
    public static List<String> command(Sandbox sandbox, long heapBytes) {
        Path cache = Path.of(System.getProperty("meridian.build", ""), AOT_CACHE);
        return ChildJvm.command(
                sandbox,
                heapBytes,
                Machine.disk().exists(cache) ? List.of("-XX:AOTCache=" + cache) : List.of(),
                BrokerMain.class);
    }

    public void format(BrokerApi.Launch launch) throws InterruptedException, ExecutionException {
        broker.call(BrokerApi.FORMAT, launch).get();
    }

    /** Returns when the broker is serving. */
    public void start(BrokerApi.Launch launch) throws InterruptedException, ExecutionException {
        access.start();
        broker.call(BrokerApi.START, launch).get();
    }

    /** Sends a heartbeat without waiting. Returns whether the last one has been answered. */
    public boolean poll() {
        return access.poll();
    }

    /** Does not block. */
    public void accessChanged() {
        access.changed();
    }

    public <Q, R> CompletableFuture<R> call(PipeRpc.Method<Q, R> method, Q request) {
        return broker.call(method, request);
    }

    public void setFeeds(Feeds.Wanted feeds) throws InterruptedException, ExecutionException {
        broker.call(BrokerApi.SET_FEEDS, feeds).get();
    }

    /** Returns when they are in force, or the process has not responded in time. */
    public synchronized void setLinks(SimulatedLinks.Shapes shapes) {
        if (!shapes.equals(sentLinks)) {
            sentLinks = broker.call(BrokerApi.SET_LINKS, shapes)
                    .orTimeout(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .handle((_, failure) -> failure == null ? shapes : sentLinks)
                    .join();
        }
    }

    /** Tells it where the other controllers are. It does not block. */
    public synchronized void setBrokers(BrokerMap brokers) {
        if (!brokers.equals(sentBrokers)) {
            sentBrokers = brokers;
            var _ = broker.call(BrokerApi.SET_BROKERS, brokers);
        }
    }

    /** The last known load if the process does not respond in time. */
    public Broker.Load load() {
        try {
            lastLoad = broker.call(BrokerApi.LOAD, true).get(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("Failed to get the broker's load", e);
        }
        return lastLoad;
    }

    /** Lets the broker transfer leadership of its partitions. An interrupt does not shorten that. */
    @Override
    public void close() {
        broker.call(BrokerApi.STOP, true)
                .orTimeout(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(_ -> null)
                .join();
    }

    /** Sends the residencies, unless the broker has the current ones. */
    public synchronized CompletableFuture<?> sendResidencies(Residencies residencies) {
        ResidencyTable table = residencies.table();
        if (sendingResidencies.isCompletedExceptionally()
                || (sendingResidencies.isDone() && !table.equals(sentResidencies))) {
            sentResidencies = table;
            sendingResidencies = broker.call(BrokerApi.SET_RESIDENCIES, table);
        }
        return sendingResidencies;
    }
}
