package meridian.messaging.bridge;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import meridian.cluster.Job;
import meridian.cluster.JsonRow;
import meridian.component.Header;
import meridian.component.Topics;
import meridian.messaging.route.Broker;
import meridian.messaging.route.Message;
import meridian.messaging.route.Stats;
import meridian.messaging.route.Subject;
import meridian.server.Refusal;

/** On the leader: publishes a topic's messages. It saves their offsets first, so neither a restart nor a former leader repeats one. */
final class TopicPublisher implements Bridge.Running {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Broker broker;
    private final Bridge bridge;
    private final JsonRow<Offsets> row;
    private final Job job;
    private volatile String error = "";

    /** Of the next messages, by partition. */
    record Offsets(Map<Integer, Long> next) {}

    TopicPublisher(Broker broker, Bridge bridge, JsonRow<Offsets> row, CompletableFuture<?> ready) {
        this.broker = broker;
        this.bridge = bridge;
        this.row = row;
        this.job = broker.node().jobs().onLeader("publish-topic", PAUSE, _ -> {
            ready.get();
            try {
                while (!Thread.currentThread().isInterrupted()) {
                    publishBatch();
                    error = "";
                }
            } catch (Refusal e) {
                error = String.valueOf(e.getMessage());
            }
        });
    }

    private void publishBatch() throws InterruptedException, ExecutionException {
        Optional<Offsets> saved = row.get();
        Map<Integer, Long> from = saved.map(Offsets::next).orElse(Map.of());
        int payloadMax = broker.config().payloadMax();
        Topics.Fetched fetched =
                bridge.topics(broker.node()).fetch(new Topics.Fetch(bridge.name(), bridge.topic(), from, payloadMax));
        if (fetched.next().equals(from)) {
            return;
        }
        boolean claimed = broker.node().state().transact(txn -> {
            boolean unchanged = row.get(txn).equals(saved);
            if (unchanged) {
                row.put(txn, new Offsets(fetched.next()));
            }
            return unchanged;
        });
        if (claimed) {
            List<Message> messages = fetched.entries().stream()
                    .map(this::message)
                    .filter(each -> each.length() <= payloadMax)
                    .toList();
            broker.flow()
                    .submit(() -> {
                        messages.forEach(broker.router()::publishUnrecorded);
                        broker.stats()
                                .add(
                                        Stats.Total.DROPPED,
                                        (long) fetched.skipped()
                                                + fetched.entries().size()
                                                - messages.size());
                    })
                    .get();
        }
    }

    private Message message(Topics.Entry entry) {
        Stream<Header> key = Stream.of(new Header("Kafka-Key", entry.key().toUtf8()))
                .filter(_ -> !entry.key().isEmpty());
        return Message.of(
                Subject.of(bridge.subject()),
                Subject.NONE,
                Stream.concat(key, entry.headers().stream()).toList(),
                entry.value());
    }

    @Override
    public String error() {
        return broker.node()
                        .store()
                        .group()
                        .leader()
                        .equals(Optional.of(broker.node().links().self()))
                ? error
                : "";
    }

    @Override
    public void close() {
        job.cancel();
    }
}
