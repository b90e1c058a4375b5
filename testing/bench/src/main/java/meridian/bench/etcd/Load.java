package meridian.bench.etcd;

import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KVGrpc.KVStub;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.BenchFailure;
import meridian.bench.CallObserver;
import meridian.bench.ClosedLoop;
import meridian.bench.Completion;
import meridian.bench.Connections;
import meridian.bench.Operation;
import meridian.bench.Progress;
import meridian.bench.Sequence;
import meridian.bench.report.Window;

/** Fills a key space over the etcd API as fast as the system takes it, and reads samples of it back. */
public final class Load {
    /** Below etcd's limit of 128 operations per transaction and, with small values, of 1.5 MiB per request. */
    private static final int KEYS_PER_TRANSACTION = 100;

    private static final int REQUEST_BYTES_MAX = 1 << 20;
    private static final int ATTEMPTS_MAX = 1_000;
    private static final Duration REPORT_EVERY = Duration.ofSeconds(5);

    private final List<Address> endpoints;
    private final KeySpace space;
    private final int inFlight;
    private final Progress progress;
    private final Ticker ticker;

    public Load(List<Address> endpoints, KeySpace space, int inFlight, Progress progress, Ticker ticker) {
        this.endpoints = List.copyOf(endpoints);
        this.space = space;
        this.inFlight = inFlight;
        this.progress = progress;
        this.ticker = ticker;
    }

    /** The result of a run; {@code errors} were retried successfully. */
    public record Outcome(long keys, Window requests) {
        public Duration length() {
            return requests.length();
        }

        public Map<String, Long> errors() {
            return requests.errors();
        }

        double keysPerSecond() {
            return keys * 1e9 / length().toNanos();
        }
    }

    /** Writes every key of the space. */
    public Outcome write() {
        int batch = Math.clamp((long) REQUEST_BYTES_MAX / (space.valueBytes() + 64), 1, KEYS_PER_TRANSACTION);
        long batches = Math.ceilDiv(space.keys(), batch);
        return drive(
                "written",
                batches,
                space.keys(),
                (stub, number, completion) ->
                        stub.txn(transaction(number * batch, batch), new CallObserver<>(completion)));
    }

    /** Reads this many keys, spread over the space, and compares their values with what was written. */
    public Outcome verify(long samples) {
        return drive("read back", samples, samples, (stub, number, completion) -> {
            long key = new Sequence(number).below(space.keys());
            RangeRequest request =
                    RangeRequest.newBuilder().setKey(space.key(key)).build();
            stub.range(request, new CallObserver<>(completion, response -> difference(response, key)));
        });
    }

    private TxnRequest transaction(long first, int batch) {
        TxnRequest.Builder transaction = TxnRequest.newBuilder();
        for (long number = first; number < Math.min(first + batch, space.keys()); number++) {
            PutRequest put = PutRequest.newBuilder()
                    .setKey(space.key(number))
                    .setValue(space.value(number))
                    .build();
            transaction.addSuccess(RequestOp.newBuilder().setRequestPut(put));
        }
        return transaction.build();
    }

    private Optional<String> difference(RangeResponse response, long key) {
        boolean same =
                response.getKvsCount() == 1 && response.getKvs(0).getValue().equals(space.value(key));
        return same
                ? Optional.empty()
                : Optional.of("key " + space.key(key).toStringUtf8() + " is missing or has another value");
    }

    private Outcome drive(String verb, long requests, long keys, Call call) {
        long begun = ticker.nanos();
        List<Window> windows = new ArrayList<>();
        try (Connections connections = new Connections(endpoints, inFlight);
                ClosedLoop loop = ClosedLoop.start(workers(connections, inFlight, requests, call), ticker)) {
            long done = 0;
            boolean finished = false;
            while (!finished) {
                finished = loop.run(REPORT_EVERY);
                Window window = loop.closeWindow();
                done += window.operations();
                windows.add(window);
                progress.print("%,d of %,d keys %s", done * keys / requests, keys, verb);
            }
            Window all = Window.merge(windows, ticker.since(begun));
            if (done < requests) {
                throw new BenchFailure("Only " + done + " of " + requests + " requests succeeded: " + all.errors());
            }
            return new Outcome(keys, all);
        }
    }

    private static List<Operation> workers(Connections connections, int count, long requests, Call call) {
        AtomicLong next = new AtomicLong();
        return IntStream.range(0, count)
                .<Operation>mapToObj(worker -> new Worker(KVGrpc.newStub(connections.of(worker)), next, requests, call))
                .toList();
    }

    /** Sends the request with this number. */
    @FunctionalInterface
    private interface Call {
        void send(KVStub stub, long number, Completion completion);
    }

    /**
     * Takes batch numbers in turn. It retries a request with unknown outcome, which is safe here: a batch is
     * idempotent, and there are no other writers.
     */
    private static final class Worker implements Operation {
        private static final long NONE = -1;

        private final KVStub stub;
        private final AtomicLong next;
        private final long requests;
        private final Call call;
        private long pending = NONE;
        private int attempts;

        private Worker(KVStub stub, AtomicLong next, long requests, Call call) {
            this.stub = stub;
            this.next = next;
            this.requests = requests;
            this.call = call;
        }

        @Override
        public void start(Completion completion) {
            if (pending == NONE) {
                pending = next.getAndIncrement();
                attempts = 0;
            }
            if (pending >= requests || attempts == ATTEMPTS_MAX) {
                completion.exhausted();
                return;
            }
            attempts++;
            call.send(stub, pending, new Settling(completion));
        }

        private final class Settling implements Completion {
            private final Completion waiting;

            private Settling(Completion waiting) {
                this.waiting = waiting;
            }

            @Override
            public void succeeded() {
                pending = NONE;
                waiting.succeeded();
            }

            @Override
            public void succeededAfter(long nanos) {
                pending = NONE;
                waiting.succeededAfter(nanos);
            }

            @Override
            public void failed(String reason) {
                waiting.failed(reason);
            }

            @Override
            public void exhausted() {
                waiting.exhausted();
            }
        }
    }
}
