package meridian.bench.volume;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.base.SplitMix;
import meridian.bench.BenchFailure;
import meridian.bench.Connections;
import meridian.server.Tasks;

/** Keys in a sharded space. An item is a batch of neighbouring keys, and the batches are spread over the key range. */
record KeySet(Workers workers) implements DataSet {
    static final String SPACE = "volume";
    static final int BATCH = 500;

    /** One list of a transaction is limited to 128 steps. */
    private static final int NESTED = 100;

    private static final int VALUE_BYTES = 250;
    private static final int CLIENTS = 6;
    private static final int RANGES = 256;
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(50);

    private static KVGrpc.KVBlockingStub stub(Connections connections, int client) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("meridian-space", Metadata.ASCII_STRING_MARSHALLER), SPACE);
        return KVGrpc.newBlockingStub(connections.of(client))
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .withDeadlineAfter(5, TimeUnit.MINUTES);
    }

    private static String prefix(long batch) {
        return HexFormat.of().toHexDigits(SplitMix.mix(batch));
    }

    private static String range(long number) {
        return HexFormat.of().toHexDigits((byte) number);
    }

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static PutRequest put(long batch, int index) {
        return PutRequest.newBuilder()
                .setKey(text(prefix(batch) + (1000 + index)))
                .setValue(ByteString.copyFrom(DataSet.content(batch * BATCH + index, VALUE_BYTES)))
                .build();
    }

    private void run(
            VolumeCluster cluster,
            List<Address> endpoints,
            long from,
            long to,
            ObjLongConsumer<KVGrpc.KVBlockingStub> request) {
        try (Connections connections = new Connections(endpoints, CLIENTS)) {
            workers.run(
                    cluster, CLIENTS, from, to, (worker, number) -> request.accept(stub(connections, worker), number));
        }
    }

    @Override
    public void load(VolumeCluster cluster, long from, long to) {
        run(cluster, cluster.endpoints(), from, to, (keys, batch) -> {
            TxnRequest.Builder all = TxnRequest.newBuilder();
            for (int first = 0; first < BATCH; first += NESTED) {
                TxnRequest.Builder nested = all.addSuccessBuilder().getRequestTxnBuilder();
                IntStream.range(first, first + NESTED)
                        .forEach(index -> nested.addSuccessBuilder().setRequestPut(put(batch, index)));
            }
            keys.txn(all.build());
        });
    }

    /** The probe's keys follow those of the batches in each range. */
    private static RangeRequest.Builder below(String prefix) {
        return RangeRequest.newBuilder().setKey(text(prefix)).setRangeEnd(text(prefix + "g"));
    }

    @Override
    public void verify(VolumeCluster cluster, long count) {
        List<Address> last = List.of(cluster.endpoints().getLast());
        run(cluster, last, 0, count, (keys, batch) -> {
            List<PutRequest> found = keys.range(below(prefix(batch)).build()).getKvsList().stream()
                    .map(each -> PutRequest.newBuilder()
                            .setKey(each.getKey())
                            .setValue(each.getValue())
                            .build())
                    .toList();
            if (!found.equals(IntStream.range(0, BATCH)
                    .mapToObj(index -> put(batch, index))
                    .toList())) {
                throw new BenchFailure(
                        "The keys with the prefix " + prefix(batch) + " differ from those that were written.");
            }
        });
        LongAdder total = new LongAdder();
        run(
                cluster,
                last,
                0,
                RANGES,
                (keys, number) -> total.add(
                        keys.range(below(range(number)).setCountOnly(true).build())
                                .getCount()));
        if (total.sum() != count * BATCH) {
            throw new BenchFailure("The space has " + total + " keys instead of " + count * BATCH + ".");
        }
    }

    @Override
    public void delete(VolumeCluster cluster, long count) {
        run(
                cluster,
                cluster.endpoints(),
                0,
                RANGES,
                (keys, number) -> keys.deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(text(range(number)))
                        .setRangeEnd(text(range(number) + "z"))
                        .build()));
    }

    /** Writes single keys all over the space while the work runs, and returns the seconds of the slowest, with its retries. */
    double probe(VolumeCluster cluster, Runnable work) {
        LongSummaryStatistics millis = new LongSummaryStatistics();
        try (Connections connections =
                new Connections(List.of(cluster.endpoints().getFirst()), 1)) {
            Runnable write = () -> workers.run(
                    cluster,
                    1,
                    0,
                    1,
                    (_, _) -> stub(connections, 0)
                            .put(PutRequest.newBuilder()
                                    .setKey(text(range(SplitMix.mix(millis.getCount())) + "probe"))
                                    .build()));
            // The first write opens the connection.
            write.run();
            Workers.await(Tasks.run(work), PROBE_INTERVAL, () -> {
                long begin = Machine.ticker().nanos();
                write.run();
                millis.accept(Machine.ticker().since(begin).toMillis());
            });
        }
        return Math.max(0, millis.getMax()) / 1e3;
    }
}
