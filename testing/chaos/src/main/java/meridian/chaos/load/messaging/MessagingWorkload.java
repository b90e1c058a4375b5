package meridian.chaos.load.messaging;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import meridian.base.Bytes;
import meridian.chaos.base.Folders;
import meridian.chaos.base.Threads;
import meridian.chaos.load.Endpoint;
import meridian.chaos.load.FinalState;
import meridian.chaos.load.Finding;
import meridian.chaos.load.Timeline;
import meridian.chaos.load.Workload;
import meridian.chaos.load.WorkloadContext;
import meridian.messaging.command.NatsClient;
import meridian.messaging.route.Message;
import meridian.messaging.route.Subject;

/** On each node a publisher, a subscriber and a member of a queue group. They reconnect to the same node. */
public final class MessagingWorkload implements Workload {
    private static final Subject SUBJECT = Subject.of("chaos");
    private static final Duration INTERVAL = Duration.ofMillis(50);
    private static final Duration SILENCE_MAX = Duration.ofSeconds(30);
    private static final int BURST = 3;

    private final WorkloadContext stage;
    private final Queue<MessagingChecker.Sent> sent = new ConcurrentLinkedQueue<>();
    private final Queue<MessagingChecker.Receipt> receipts = new ConcurrentLinkedQueue<>();
    private final AtomicInteger publishers = new AtomicInteger();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean recording = true;
    private volatile boolean over;

    private interface Client {
        void run(NatsClient connection) throws IOException;
    }

    public MessagingWorkload(WorkloadContext stage) {
        this.stage = stage;
    }

    @Override
    public String name() {
        return stage.name();
    }

    @Override
    public void start() {
        for (Endpoint node : stage.endpoints()) {

            List.of("", "workers")
                    .forEach(queue -> keepConnected(node, connection -> receive(connection, node, queue)));
        }
        stage.endpoints().forEach(node -> keepConnected(node, this::publish));
    }

    private void keepConnected(Endpoint node, Client client) {
        var tls = node.tls();
        threads.add(Thread.ofVirtual().start(() -> {
            while (!over) {
                try (NatsClient connection = NatsClient.connect(node.port("messaging"), tls, "", "")) {
                    client.run(connection);
                } catch (IOException _) {
                    LockSupport.parkNanos(INTERVAL.toNanos());
                }
            }
        }));
    }

    private void publish(NatsClient connection) throws IOException {
        int publisher = publishers.incrementAndGet();
        for (int number = 1; !over; number++) {
            Duration now = stage.timeline().now();
            if (recording) {
                sent.add(new MessagingChecker.Sent(publisher, number, now));
            }
            connection.publish(Message.of(SUBJECT, Bytes.utf8(publisher + " " + number + " " + now)));
            if (number % BURST == 0) {
                connection.flush();
                LockSupport.parkNanos(stage.thinkTime(INTERVAL).toNanos());
            }
        }
    }

    private void receive(NatsClient connection, Endpoint node, String queue) throws IOException {
        connection.subscribe(SUBJECT.text(), queue);
        while (!over) {
            String[] words = connection.next(SILENCE_MAX).payload().toUtf8().split(" ", -1);
            receipts.add(new MessagingChecker.Receipt(
                    node.node().name(),
                    !queue.isEmpty(),
                    new MessagingChecker.Sent(
                            Integer.parseInt(words[0]), Integer.parseInt(words[1]), Duration.parse(words[2])),
                    stage.timeline().now()));
        }
    }

    /** Leaves a time between two faults in which nothing may be lost. */
    @Override
    public Duration quietTime() {
        return MessagingChecker.RECOVERY.plus(MessagingChecker.TRANSIT).plusSeconds(1);
    }

    @Override
    public void stop() {

        recording = false;
        Threads.sleep(MessagingChecker.TRANSIT);
        close();
        Threads.join(threads);
    }

    @Override
    public Count count() {
        return new Count(receipts.size(), 0);
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        return new MessagingChecker(
                        stage.endpoints().size(),
                        List.copyOf(sent),
                        List.copyOf(receipts),
                        stage.timeline().troubles().stream()
                                .map(Timeline.FaultPeriod::stretch)
                                .toList())
                .check();
    }

    @Override
    public void save(Path folder) {
        Folders.write(folder.resolve(name() + ".txt"), Finding.lines(receipts));
    }

    @Override
    public void close() {
        over = true;
        threads.forEach(Thread::interrupt);
    }
}
