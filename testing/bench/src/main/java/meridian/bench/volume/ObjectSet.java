package meridian.bench.volume;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.bench.BenchFailure;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;
import meridian.s3.Xml;

/** Objects in one bucket. Every twentieth is stored as a chunk, and the others in the metadata. */
record ObjectSet(Workers workers) implements DataSet {
    static final String BUCKET = "volume";

    private static final int CHUNKED_EVERY = 20;
    private static final int CHUNKED_BYTES = 17 << 10;
    private static final int INLINE_BYTES = 250;
    private static final int CLIENTS_PER_NODE = 64;
    private static final int DELETES = 1000;

    private interface Request {
        void send(S3Connection connection, long number) throws IOException;
    }

    private static ObjectName name(long number) {
        return new ObjectName(BUCKET, HexFormat.of().toHexDigits((int) number));
    }

    private static byte[] content(long number) {
        return DataSet.content(~number, number % CHUNKED_EVERY == 0 ? CHUNKED_BYTES : INLINE_BYTES);
    }

    /** Returns the size of the bodies that are stored as chunks. */
    static long chunkBytes(long count) {
        return Math.ceilDiv(count, CHUNKED_EVERY) * CHUNKED_BYTES;
    }

    private void run(VolumeCluster cluster, List<S3Client> nodes, int perNode, long from, long to, Request request) {
        List<S3Connection> connections = IntStream.range(0, perNode * nodes.size())
                .mapToObj(i -> new S3Connection(nodes.get(i % nodes.size())))
                .toList();
        try {
            workers.run(
                    cluster,
                    connections.size(),
                    from,
                    to,
                    (worker, number) -> request.send(connections.get(worker), number));
        } finally {
            connections.forEach(S3Connection::close);
        }
    }

    @Override
    public void load(VolumeCluster cluster, long from, long to) {
        run(
                cluster,
                cluster.s3(),
                CLIENTS_PER_NODE,
                from,
                to,
                (s3, number) -> s3.send("PUT", name(number), "", content(number)));
    }

    @Override
    public void verify(VolumeCluster cluster, long count) {
        S3Client last = cluster.s3().getLast();
        run(cluster, List.of(last), CLIENTS_PER_NODE, 0, count, (s3, number) -> {
            if (!Arrays.equals(s3.send("GET", name(number), "", S3Client.NO_BODY), content(number))) {
                throw new BenchFailure(name(number) + " differs from what was written.");
            }
        });
        long listed = last.objects(new ObjectName(BUCKET, "")).count();
        if (listed != count) {
            throw new BenchFailure("The bucket has " + listed + " objects instead of " + count + ".");
        }
    }

    @Override
    public void delete(VolumeCluster cluster, long count) {
        run(cluster, cluster.s3(), 1, 0, Math.ceilDiv(count, DELETES), (s3, batch) -> {
            Xml request = new Xml("Delete").add("Quiet", "true");
            LongStream.range(batch * DELETES, Math.min(count, (batch + 1) * DELETES))
                    .forEach(number ->
                            request.child("Object").add("Key", name(number).key()));
            List<Xml> errors = Xml.parse(
                            Bytes.wrap(s3.send("POST", new ObjectName(BUCKET, ""), "?delete", request.document()))
                                    .toUtf8())
                    .all("Error");
            if (!errors.isEmpty()) {
                throw new IOException(errors.getFirst().text("Message"));
            }
        });
    }

    /** Damages a chunk on the last node, and returns the seconds from the read that finds it until the node has a new replica. */
    static double repairOneChunk(VolumeCluster cluster) {
        S3Client s3 = cluster.s3().getLast();
        ObjectName name = new ObjectName(BUCKET, "damaged");
        byte[] content = DataSet.content(Machine.randomness().nextLong(), CHUNKED_BYTES);
        Disk disk = Machine.disk();
        Supplier<Optional<Path>> intact = () -> cluster.volumes(VolumeCluster.LAST).keySet().stream()
                .max(Comparator.naturalOrder())
                .filter(file -> Arrays.equals(
                        disk.read(file, Math.max(0, disk.size(file) - content.length), content.length), content));
        s3.call("PUT", name, Map.of(), content).bytes();
        cluster.await(
                "the chunk is written",
                Duration.ofMillis(10),
                () -> intact.get().isPresent());
        Path volume = intact.get().orElseThrow();
        disk.overwrite(volume, disk.size(volume) - content.length, new byte[Long.BYTES]);
        long begin = Machine.ticker().nanos();
        cluster.await("the chunk is repaired", Duration.ofMillis(50), () -> {
            if (!Arrays.equals(s3.call("GET", name, Map.of(), S3Client.NO_BODY).bytes(), content)) {
                throw new BenchFailure("A damaged chunk was served.");
            }
            return intact.get().isPresent();
        });
        double seconds = Machine.ticker().since(begin).toMillis() / 1e3;
        s3.call("DELETE", name, Map.of(), S3Client.NO_BODY).bytes();
        return seconds;
    }
}
