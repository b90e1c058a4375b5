package meridian.chaos.load;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import meridian.chaos.base.Folders;
import meridian.chaos.base.Threads;
import meridian.chaos.load.Workload.Count;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.check.StalenessChecker;

/** Writers of one key, and on each node a reader that allows a staleness of one second. */
final class StalenessWorkload implements Workload {
    private static final Duration MAX_AGE = Duration.ofSeconds(1);
    private static final Duration BETWEEN = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Metadata.Key<String> AGE = Metadata.Key.of("meridian-age", Metadata.ASCII_STRING_MARSHALLER);

    private final WorkloadContext stage;
    private final StalenessChecker checker = new StalenessChecker();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean over;

    StalenessWorkload(WorkloadContext stage) {
        this.stage = stage;
    }

    @Override
    public String name() {
        return stage.name();
    }

    @Override
    public void start() {
        for (Endpoint endpoint : stage.endpoints()) {
            repeat(endpoint, this::write);
            repeat(endpoint, client -> read(endpoint, client));
        }
    }

    private void repeat(Endpoint endpoint, Consumer<StoreClient> action) {
        threads.add(Thread.ofVirtual().start(() -> {
            try (StoreClient client = new StoreClient(endpoint)) {
                while (!over) {
                    client.retryNow();
                    action.accept(client);
                    stage.think(BETWEEN);
                }
            }
        }));
    }

    private void write(StoreClient client) {
        if (client.request(new Input.Put(stage.own(), stage.own()), TIMEOUT) instanceof Reply.Responded<?> done) {
            synchronized (checker) {
                checker.wrote(stage.timeline().now(), done.revision());
            }
        }
    }

    private void read(Endpoint endpoint, StoreClient client) {
        AtomicReference<Metadata> trailers = new AtomicReference<>(new Metadata());
        Duration begin = stage.timeline().now();
        try {
            RangeResponse response = KVGrpc.newBlockingStub(client.channel())
                    .withDeadlineAfter(TIMEOUT)
                    .withInterceptors(
                            StoreClient.header("meridian-max-age", MAX_AGE.toMillis() + "ms"),
                            MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers))
                    .range(RangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(stage.prefix()))
                            .build());
            long age = Long.parseLong(String.valueOf(trailers.get().get(AGE)).replace("ms", ""));
            checker.read(new StalenessChecker.Read(
                    endpoint.node().name(),
                    begin,
                    response.getKvsList().stream()
                            .mapToLong(KeyValue::getModRevision)
                            .sum(),
                    Duration.ofMillis(age),
                    MAX_AGE));
        } catch (StatusRuntimeException _) {
            // A refusal is allowed.
        }
    }

    @Override
    public void stop() {
        over = true;
        Threads.join(threads);
    }

    @Override
    public Count count() {
        return new Count(checker.reads().size(), 0);
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        return List.of(Finding.of("no read exceeds its staleness bound", () -> {
            Finding.require(
                    checker.reads().stream().anyMatch(read -> read.age().isPositive()),
                    "no node served a read locally");
            checker.require();
        }));
    }

    @Override
    public void save(Path folder) {
        Folders.write(folder.resolve(name() + ".txt"), Finding.lines(checker.reads()));
    }

    @Override
    public void close() {
        over = true;
    }
}
