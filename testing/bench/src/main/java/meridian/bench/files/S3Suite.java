package meridian.bench.files;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.IntStream;
import meridian.access.AccessKey;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.bench.BenchFailure;
import meridian.bench.ClientWorkload;
import meridian.bench.Clients;
import meridian.bench.ConnectedClients;
import meridian.bench.Drill;
import meridian.bench.Operation;
import meridian.bench.Protocol;
import meridian.bench.RunningSystem;
import meridian.bench.Suite;
import meridian.bench.Workload;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;

/** Puts, gets and lists, through one port. */
public record S3Suite(int portStep) implements Suite, Protocol {
    /** A node's S3 port is this far from its etcd client port. */
    public static final S3Suite MERIDIAN = new S3Suite(8);

    static final ObjectName BUCKET = new ObjectName("bench", "");
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final List<Integer> KIBIBYTES = List.of(4, 1 << 10, 64 << 10);
    private static final int CLIENTS = 32;
    private static final int LISTED = 1000;

    S3Client client(List<Address> endpoints) {
        return new S3Client(
                URI.create("http://127.0.0.1:" + (endpoints.getFirst().port() + portStep)),
                AccessKey.OPEN,
                Optional.empty(),
                TIMEOUT);
    }

    private static byte[] body(int kibibytes) {
        byte[] body = new byte[kibibytes << 10];
        new Random(1).nextBytes(body);
        return body;
    }

    /** Returns the error, if any. */
    private static Optional<String> request(
            S3Client s3, String method, String key, Map<String, String> query, byte[] body) {
        try {
            S3Client.Response response = s3.send(method, BUCKET.with(key), query, Map.of(), body);
            try (InputStream in = response.body()) {
                return in.transferTo(OutputStream.nullOutputStream()) >= response.length() && response.status() == 200
                        ? Optional.empty()
                        : Optional.of("status " + response.status());
            }
        } catch (IOException | UncheckedIOException e) {
            return Optional.of(e.toString());
        }
    }

    @Override
    public List<Workload> workloads() {
        List<Workload> all = new ArrayList<>();
        for (int size : KIBIBYTES) {
            byte[] body = body(size);
            // Of the largest, 32 at once would not end within a window.
            for (int clients : List.of(1, size > 1 << 10 ? 4 : CLIENTS)) {
                String name = (size < 1 << 10 ? size + "k-" : (size >> 10) + "m-") + clients;
                all.add(load(
                        "put-" + name,
                        1.5,
                        clients,
                        s3 -> request(s3, "PUT", "new/" + Machine.randomness().nextLong(), Map.of(), body)));
                all.add(load(
                        "get-" + name,
                        1.5,
                        clients,
                        s3 -> request(s3, "GET", "get/" + size, Map.of(), S3Client.NO_BODY)));
            }
        }
        all.add(load(
                "list-1000",
                1,
                1,
                s3 -> request(s3, "GET", "", Map.of("list-type", "2", "prefix", "list/"), S3Client.NO_BODY)));
        return all;
    }

    private Workload load(String name, double goal, int clients, Function<S3Client, Optional<String>> request) {
        return new ClientWorkload() {
            @Override
            public Measure measure() {
                return new Measure(name, Measure.Quantity.OPERATIONS_PER_SECOND, new Goal.RatioAtLeast(goal));
            }

            @Override
            public Clients connect(List<Address> endpoints) {
                S3Client s3 = client(endpoints);
                ExecutorService threads = Executors.newFixedThreadPool(clients);
                Operation one = completion -> threads.execute(
                        () -> request.apply(s3).ifPresentOrElse(completion::failed, completion::succeeded));
                return new ConnectedClients(threads::close, Collections.nCopies(clients, one));
            }
        };
    }

    @Override
    public void fill(List<Address> endpoints) {
        S3Client s3 = client(endpoints);
        KIBIBYTES.forEach(size -> s3.call("PUT", BUCKET.with("get/" + size), Map.of(), body(size)));
        IntStream.range(0, LISTED).parallel().forEach(i -> s3.call("PUT", BUCKET.with("list/" + i), Map.of(), body(1)));
    }

    @Override
    public void awaitFirstWrite(RunningSystem running) {
        long begin = Machine.ticker().nanos();
        while (request(client(running.endpoints()), "PUT", "", Map.of(), S3Client.NO_BODY)
                .filter(problem -> !problem.equals("status 409"))
                .isPresent()) {
            running.requireAlive();
            if (Machine.ticker().since(begin).compareTo(TIMEOUT) > 0) {
                throw new BenchFailure("Failed to create a bucket.");
            }
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
        }
    }

    @Override
    public Address leader(List<Address> endpoints) {
        return endpoints.getFirst();
    }

    @Override
    public Protocol protocol() {
        return this;
    }

    @Override
    public Optional<Drill> drill() {
        return Optional.empty();
    }

    @Override
    public boolean staysUp() {
        return true;
    }

    @Override
    public Map<String, String> facts() {
        return Map.of(
                "load",
                "presigned requests without a checksum, all to one port; the last number of a name is the number of clients; gets read one object, which is in memory; Ceph waits for three replicas, Meridian for two");
    }
}
