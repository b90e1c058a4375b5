package meridian.messaging.bridge;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import meridian.base.Bytes;
import meridian.component.Header;
import meridian.component.Subjects;
import meridian.component.Topics;
import meridian.messaging.route.Broker;
import meridian.messaging.route.FlowControl;
import meridian.messaging.route.Interest;
import meridian.messaging.route.Message;
import meridian.messaging.route.Stats;
import meridian.messaging.route.Subject;
import meridian.messaging.route.Subscription;
import meridian.server.Json;
import meridian.server.Tasks;

/** Writes the matching messages of this node's publishers to a topic, with their subjects as keys. */
final class Recorder implements Bridge.Running, Subscription.Local, FlowControl.Sink {
    private static final int CONGESTED_BYTES = 1 << 20;
    private static final int STALL_MILLIS = 2_000;
    private static final int HEADERS_MAX = 100;

    private final Broker broker;
    private final Bridge bridge;
    private final Interest interest;
    private final AtomicLong bytesOfAll;
    private List<Pending> waiting = new ArrayList<>();
    private long waitingBytes;
    private boolean dirty;
    private boolean writing;
    private volatile String error = "";

    private record Pending(Topics.Entry entry, Subject reply) {}

    Recorder(Broker broker, Bridge bridge, AtomicLong bytesOfAll) {
        this.broker = broker;
        this.bridge = bridge;
        this.interest = new Interest(Subject.of(bridge.subject()), "", "");
        this.bytesOfAll = bytesOfAll;
    }

    @Override
    public Interest interest() {
        return interest;
    }

    @Override
    public Subscription.Source source() {
        return Subscription.Source.THIS_NODE;
    }

    @Override
    public void deliver(Message message) {
        if (!dirty) {
            dirty = true;
            broker.flow().written(this);
        }
        List<Header> headers = message.headerLength() == 0
                ? List.of()
                : message.headers().limit(HEADERS_MAX + 1).toList();
        long bytes = 200L * (1 + headers.size())
                + message.length()
                + message.subject().bytes().length()
                + 2L * message.reply().bytes().length();
        if (headers.size() > HEADERS_MAX) {
            reject(message.reply(), "A recorded message has at most " + HEADERS_MAX + " headers.");
        } else if (bytesOfAll.get() + bytes > broker.config().recorderBytes() / (error.isEmpty() ? 1 : 2)) {
            // A bridge that fails leaves half of the memory to the others.
            reject(message.reply(), "Too many messages wait for the topic.");
        } else {
            waiting.add(new Pending(
                    new Topics.Entry(message.subject().bytes(), message.payload(), headers), message.reply()));
            waitingBytes += bytes;
            bytesOfAll.addAndGet(bytes);
        }
    }

    /** One batch at a time, which keeps the order. */
    @Override
    public void flush() {
        dirty = false;
        if (writing || waiting.isEmpty()) {
            return;
        }
        List<Pending> batch = waiting;
        long bytes = waitingBytes;
        waiting = new ArrayList<>();
        waitingBytes = 0;
        writing = true;
        Tasks.run(() -> {
            List<Topics.Receipt> receipts = write(batch);
            broker.flow().submit(() -> {
                IntStream.range(0, batch.size()).forEach(i -> acknowledge(batch.get(i).reply, receipts.get(i)));
                bytesOfAll.addAndGet(-bytes);
                writing = false;
                flush();
            });
        });
    }

    private List<Topics.Receipt> write(List<Pending> batch) {
        try {
            return bridge.topics(broker.node())
                    .send(bridge.topic(), batch.stream().map(Pending::entry).toList());
        } catch (RuntimeException e) {
            Tasks.report(e);
            return Collections.nCopies(batch.size(), Topics.Receipt.failed(e));
        }
    }

    private void acknowledge(Subject reply, Topics.Receipt receipt) {
        error = receipt.error();
        if (!receipt.error().isEmpty()) {
            reject(reply, receipt.error());
        } else if (!reply.isEmpty()) {
            respond(
                    reply,
                    List.of(),
                    Json.object()
                            .put("topic", bridge.topic())
                            .put("partition", receipt.partition())
                            .put("offset", receipt.offset()));
        }
    }

    private void reject(Subject reply, String reason) {
        broker.stats().add(Stats.Total.DROPPED, 1);
        respond(
                reply,
                List.of(new Header(Subjects.ERROR_CODE, "503"), new Header(Subjects.ERROR, reason)),
                Json.object().set("error", Json.object().put("code", 503).put("description", reason)));
    }

    private void respond(Subject reply, List<Header> headers, JsonNode body) {
        broker.router().publishUnrecorded(Message.of(reply, Subject.NONE, headers, Bytes.utf8(body.toString())));
    }

    /** A topic that is unavailable does not slow the subscribers down. */
    @Override
    public int stallMillis() {
        return waitingBytes > CONGESTED_BYTES && error.isEmpty() ? STALL_MILLIS : 0;
    }

    @Override
    public String error() {
        return error;
    }

    @Override
    public void close() {
        broker.flow().submit(() -> broker.router().remove(this));
    }
}
