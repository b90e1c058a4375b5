package meridian.client;

import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaderResponse;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import meridian.client.internal.Calls;
import meridian.client.internal.Deadline;
import meridian.client.internal.Resumption;
import meridian.client.internal.Tasks;

/** Observes an election until it is closed. */
public final class Observation implements AutoCloseable {
    /** A later leader has a later create revision, and its proclamations are ordered. */
    private static final Comparator<KeyValue> ORDER =
            Comparator.comparingLong(KeyValue::createRevision).thenComparingLong(KeyValue::modRevision);

    private static final KeyValue NO_LEADER = new KeyValue(Bytes.empty(), Bytes.empty(), 0, 0, 0, 0);

    private final Resumption<LeaderRequest, LeaderResponse> stream;

    Observation(Calls calls, Bytes name) {
        LeaderRequest message = LeaderRequest.newBuilder().setName(name.wire()).build();
        this.stream = new Resumption<>(calls, ElectionGrpc.getObserveMethod(), () -> message);
    }

    /** Another node may start with the last state that the previous one sent, or an older one. */
    void report(Consumer<KeyValue> listener) {
        AtomicReference<KeyValue> reported = new AtomicReference<>(NO_LEADER);
        Tasks.notifyEach(
                () -> stream.next(Deadline.none()),
                response -> {
                    KeyValue leader = KeyValue.of(response.getKv());
                    if (ORDER.compare(leader, reported.get()) > 0) {
                        reported.set(leader);
                        listener.accept(leader);
                    }
                },
                this::close);
    }

    @Override
    public void close() {
        stream.close();
    }
}
