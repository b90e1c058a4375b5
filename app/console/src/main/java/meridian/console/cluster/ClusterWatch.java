package meridian.console.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import meridian.base.Ports;
import meridian.console.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks at all nodes again and again: often while somebody watches, and now and then for what happens meanwhile. So a page is
 * complete at once, also while a node is down.
 */
public final class ClusterWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterWatch.class);
    private static final Duration PATIENCE = Duration.ofMillis(900);
    private static final Duration PATIENCE_OF_COMMANDS = Duration.ofSeconds(4);
    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final Duration PAUSE_WATCHED = Duration.ofSeconds(1);

    /** Who asked within this time still watches. */
    private static final Duration WATCHED = Duration.ofSeconds(30);

    /** As long as a node needs to find the others when it starts. */
    private static final Duration START = Duration.ofSeconds(20);

    private static final int EVENTS_MAX = 300;

    private final NodeQuestions questions;
    private final Ports ports;
    private final ClusterMemory memory;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition seen = lock.newCondition();
    private final Condition wanted = lock.newCondition();
    private final Thread thread;
    private final long started;
    private ClusterView view;
    private long watchedAt;

    private ClusterWatch(String cluster, String self, Path folder, NodeQuestions questions, Ports ports) {
        this.questions = questions;
        this.ports = ports;
        this.memory = new ClusterMemory(ports.disk(), folder);
        this.view = memory.read(cluster, self);
        this.started = ports.ticker().nanos();
        this.watchedAt = started - WATCHED.toNanos();
        this.thread = Thread.ofVirtual().name("console-watch").unstarted(this::run);
    }

    /** @param questions about {@code facts} */
    public static ClusterWatch start(String cluster, String self, Path folder, NodeQuestions questions, Ports ports) {
        ClusterWatch watch = new ClusterWatch(cluster, self, folder, questions, ports);
        watch.thread.start();
        return watch;
    }

    /** How the cluster is: no older than a moment, if the nodes answer. */
    public ClusterView now() throws InterruptedException {
        ClusterView last = latest();
        return ports.clock().unixMillis() - last.at() < 2 * PAUSE_WATCHED.toMillis()
                ? last
                : after(last.at(), PATIENCE.plus(PAUSE_WATCHED));
    }

    /** How the cluster is by answers that all come after this call, and by nothing that is remembered. */
    public ClusterView afresh() throws InterruptedException {
        ClusterView last = latest();
        return look(
                new ClusterView(
                        last.cluster(),
                        last.seenFrom(),
                        0,
                        last.nodes().stream().map(NodeView::forgotten).toList(),
                        List.of()),
                questions.ask("facts", Json.object(), PATIENCE_OF_COMMANDS));
    }

    private ClusterView latest() {
        lock.lock();
        try {
            return view;
        } finally {
            lock.unlock();
        }
    }

    /** Waits for a later look than that, and gives the last one if none comes in time. */
    public ClusterView after(long at, Duration patience) throws InterruptedException {
        lock.lock();
        try {
            watchedAt = ports.ticker().nanos();
            wanted.signalAll();
            long left = patience.toNanos();
            while (view.at() == at && left > 0) {
                left = seen.awaitNanos(left);
            }
            return view;
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                look();
                rest();
            }
        } catch (InterruptedException _) {
            // That is how it is closed.
        }
    }

    /** Whoever begins to watch ends a long rest, and nobody a short one. */
    private void rest() throws InterruptedException {
        long begin = ports.ticker().nanos();
        lock.lock();
        try {
            long left = pause().toNanos();
            while (left > 0) {
                wanted.awaitNanos(left);
                left = pause().minus(ports.ticker().since(begin)).toNanos();
            }
        } finally {
            lock.unlock();
        }
    }

    private Duration pause() {
        return ports.ticker().since(watchedAt).compareTo(WATCHED) < 0 ? PAUSE_WATCHED : PAUSE;
    }

    private void look() throws InterruptedException {
        try {
            ClusterView before = latest();
            ClusterView after = look(before, questions.ask("facts", Json.object(), PATIENCE));
            if (!after.events().equals(before.events()) || before.nodes().isEmpty()) {
                memory.write(after);
            }
            publish(after);
        } catch (RuntimeException e) {
            LOG.warn("the console cannot look at the cluster now", e);
        }
    }

    private ClusterView look(ClusterView before, Map<String, JsonNode> answers) {
        long now = ports.clock().unixMillis();
        JsonNode self = answers.getOrDefault(before.seenFrom(), before.self().facts());
        Set<String> members = new TreeSet<>(Set.of(before.seenFrom()));
        self.path("members").forEach(member -> members.add(member.path("id").asText()));
        boolean isEarly = ports.ticker().since(started).compareTo(START) < 0;
        List<NodeView> nodes = new ArrayList<>();
        for (String id : members) {
            NodeView known = before.node(id).orElseGet(() -> NodeView.neverSeen(id));
            JsonNode answer = answers.get(id);
            nodes.add(
                    answer != null
                            ? known.answers(answer, now)
                            : known.isSilent(id.equals(before.seenFrom()) || isConnected(self, id), isEarly, now));
        }
        ClusterView after = new ClusterView(before.cluster(), before.seenFrom(), now, nodes, before.events());
        List<Event> events = new ArrayList<>(before.events());
        events.addAll(Event.between(before, after));
        return new ClusterView(
                before.cluster(),
                before.seenFrom(),
                now,
                nodes,
                events.subList(Math.max(0, events.size() - EVENTS_MAX), events.size()));
    }

    private static boolean isConnected(JsonNode self, String id) {
        return self.path("links")
                .valueStream()
                .anyMatch(link -> link.path("peer").asText().equals(id)
                        && link.path("connected").asBoolean());
    }

    private void publish(ClusterView after) {
        lock.lock();
        try {
            view = after;
            seen.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
