package meridian.bench.files;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Ticker;
import meridian.bench.Drill;
import meridian.bench.Protocol;
import meridian.bench.Suite;
import meridian.bench.Traffic;
import meridian.bench.Workload;
import meridian.bench.process.Binaries;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;

/** Puts and gets from wrk, which leaves more of the machine to the server than an S3 client does. */
record WrkSuite(S3Suite s3, Path home) implements Suite {
    private static final int CONNECTIONS = 16;
    private static final String PUBLIC = """
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": "*",
              "Action": ["s3:GetObject", "s3:PutObject"], "Resource": "arn:aws:s3:::bench/*"}]}""";

    @Override
    public List<Workload> workloads() {
        return List.of(
                load("put-4k", 3.6, "new", "4096"),
                load("get-4k", 2.9, "get/4"),
                load("put-1m", 1.6, "new", "1048576"),
                load("get-1m", 2.0, "get/1024"));
    }

    private Workload load(String name, double goal, String key, String... scriptArguments) {
        return new Workload() {
            @Override
            public Measure measure() {
                return new Measure(name, Measure.Quantity.OPERATIONS_PER_SECOND, new Goal.RatioAtLeast(goal));
            }

            @Override
            public Traffic begin(List<Address> endpoints, Ticker ticker) {
                List<String> command = new ArrayList<>(List.of(
                        Binaries.installed("wrk", "wrk").toString(),
                        "--threads=1",
                        "--connections=" + CONNECTIONS,
                        "--duration=10m",
                        "--timeout=10s",
                        "--script=" + home.resolve("testing/bench/src/main/launch/objects.lua"),
                        s3.client(endpoints).endpoint() + "/bench/" + key));
                command.addAll(List.of(scriptArguments));
                return new Wrk(command, home.resolve("testing/bench/target/" + name + ".log"));
            }
        };
    }

    @Override
    public void fill(List<Address> endpoints) {
        s3.fill(endpoints);
        s3.client(endpoints)
                .call(
                        "PUT",
                        S3Suite.BUCKET,
                        Map.of("policy", ""),
                        Bytes.utf8(PUBLIC).array());
    }

    @Override
    public Map<String, String> facts() {
        return Map.of(
                "load",
                "wrk with " + CONNECTIONS
                        + " connections, unsigned; puts create objects, gets read one object; Meridian reads through the page cache, which MinIO may bypass");
    }

    @Override
    public Protocol protocol() {
        return s3;
    }

    @Override
    public boolean staysUp() {
        return true;
    }

    @Override
    public Optional<Drill> drill() {
        return Optional.empty();
    }
}
