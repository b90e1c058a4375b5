package meridian.chaos.attack;

import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.base.Ticker;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Threads;
import meridian.chaos.load.Endpoint;
import meridian.s3.ObjectName;
import meridian.zookeeper.ZkApi;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.StringSerializer;

/** A root client that continuously uses all protocols of a node, and measures the longest wait for each. */
public final class LegitimateClient implements AutoCloseable {
    private static final String BUCKET = "customer";

    private static final String TOPIC = "customer";
    private static final String HTTP_OK = "HTTP/1.1 200";
    private static final Duration EVERY = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String PASSWORD = "a long password";

    private final Ticker ticker = Machine.ticker();
    private final Map<Use, Wait> waits = new EnumMap<>(Use.class);
    private final KafkaProducer<String, String> producer;
    private volatile boolean closed;

    /** @param token root's API token */
    public LegitimateClient(Target node, String token) {
        String login = "Authorization: " + token;
        begin(Use.STORE, node.client(), Texts.post("/v3/kv/put", "{\"key\":\"Y3VzdG9tZXI=\"}", login), HTTP_OK);
        begin(Use.GATEWAY, node.gateway(), Texts.get("/"), HTTP_OK);
        begin(Use.HEALTH, node.metrics(), Texts.get("/health"), HTTP_OK);
        begin(
                Use.CACHE,
                node.place().port("cache"),
                Texts.resp("AUTH", "root", token) + Texts.resp("SET", "customer", "v") + Texts.resp("QUIT"),
                "+OK\r\n+OK");
        begin(
                Use.S3,
                node.s3(),
                put(node, token, new ObjectName(BUCKET, "key-" + node.place().id())),
                HTTP_OK);
        producer = new KafkaProducer<>(kafka(node, token), new StringSerializer(), new StringSerializer());
        begin(Use.KAFKA, this::produce);
        begin(Use.OPERATIONS, () -> node.run(token, "GET pipelines", ""));
    }

    private static String put(Target node, String token, ObjectName name) {
        return Texts.s3(node.s3(), token, "PUT", name, Map.of()) + "Content-Length: 0\r\n\r\n";
    }

    private static Map<String, Object> kafka(Target node, String token) {
        return Map.of(
                "bootstrap.servers",
                node.kafkaLogins().toString(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                PlainLoginModule.class.getName() + " required username=root password=\"" + token + "\";");
    }

    private boolean produce() {
        try {
            return producer.send(new ProducerRecord<>(TOPIC, "message")).get().hasOffset();
        } catch (InterruptedException | ExecutionException | KafkaException | IllegalStateException _) {
            return false;
        }
    }

    /** Creates the buckets and the topic, and starts S3, Kafka and ZooKeeper. Returns whether all are ready. */
    public static boolean prepare(Target node, String token) {
        try (Admin admin = Admin.create(kafka(node, token))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, Optional.empty(), Optional.empty())))
                    .all()
                    .get();
        } catch (InterruptedException | ExecutionException e) {
            if (!(e.getCause() instanceof TopicExistsException)) {
                return false;
            }
        }
        return Stream.of(BUCKET, Attacker.RESOURCE)
                        .allMatch(bucket -> send(node.s3(), put(node, token, new ObjectName(bucket, "")))
                                .matches("(?s)HTTP/1.1 (200|409).*"))
                && node.run(token, ZkApi.EXECUTE.route(), "{\"verb\":\"GET\",\"path\":\"/\",\"seen\":0}");
    }

    public enum Use {
        STORE,
        GATEWAY,
        HEALTH,
        CACHE,
        S3,
        KAFKA,
        OPERATIONS
    }

    /** The time since the last response, and its maximum. */
    private static final class Wait {
        private long since;
        private long lastResponse;
        private Duration longest = Duration.ZERO;

        Wait(long since) {
            this.since = since;
            this.lastResponse = since - TIMEOUT.toNanos();
        }

        synchronized void responded(Ticker ticker) {
            longest = longest(ticker);
            since = ticker.nanos();
            lastResponse = since;
        }

        synchronized boolean isServed(Ticker ticker) {
            return ticker.since(lastResponse).toSeconds() == 0;
        }

        synchronized Duration longest(Ticker ticker) {
            Duration open = ticker.since(since);
            return open.compareTo(longest) > 0 ? open : longest;
        }

        synchronized void reset(Ticker ticker) {
            since = ticker.nanos();
            longest = Duration.ZERO;
        }
    }

    private void begin(Use use, Address port, String request, String expected) {
        begin(use, () -> send(port, request).startsWith(expected));
    }

    private void begin(Use use, BooleanSupplier served) {
        Wait wait = new Wait(ticker.nanos());
        waits.put(use, wait);
        Thread.ofVirtual().start(() -> {
            while (!closed) {
                if (served.getAsBoolean()) {
                    wait.responded(ticker);
                }
                Threads.sleep(EVERY);
            }
        });
    }

    /** The longest outage per protocol since the last call. */
    public Map<Use, Duration> longestWaits() {
        Map<Use, Duration> longest = new EnumMap<>(Use.class);
        waits.forEach((use, wait) -> {
            longest.put(use, wait.longest(ticker));
            wait.reset(ticker);
        });
        return longest;
    }

    /** Whether all protocols have responded within the last second. */
    public boolean isServed() {
        return waits.values().stream().allMatch(wait -> wait.isServed(ticker));
    }

    public static void addRoot(Endpoint node) {
        require(node, "/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"" + PASSWORD + "\"}");
        require(node, "/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
    }

    public static void enableAccessControl(Endpoint node) {
        require(node, "/v3/auth/enable", "{}");
    }

    private static void require(Endpoint node, String path, String body) {
        String response = send(node.address(), Texts.post(path, body, "Authorization: " + node.ownerSecret()));
        if (!response.startsWith("HTTP/1.1 200")) {
            throw new ChaosFailure(path + " failed: " + response);
        }
    }

    private static String send(Address port, String request) {
        try (RawConnection line = RawConnection.ofCustomer(port, TIMEOUT)) {
            line.send(request);
            return line.readToEnd();
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Override
    public void close() {
        closed = true;
        producer.close(Duration.ZERO);
    }
}
