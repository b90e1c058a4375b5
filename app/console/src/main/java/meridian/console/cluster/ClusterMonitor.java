package meridian.console.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import meridian.base.Environment;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.console.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks at all nodes again and again: often while somebody watches, and now and then for what happens meanwhile. So a page is
 * complete at once, also while a node is down.
 */
public final class ClusterMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterMonitor.class);
    private static final Duration TIMEOUT = Duration.ofMillis(900);
    private static final Duration TIMEOUT_OF_COMMANDS = Duration.ofSeconds(4);
    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final Duration PAUSE_WATCHED = Duration.ofSeconds(1);

    /** Who asked within this time still watches. */
    private static final Duration WATCHED = Duration.ofSeconds(30);

    /** As long as a node needs to find the others when it starts. */
    private static final Duration START = Duration.ofSeconds(20);

    private static final int EVENTS_MAX = 300;

    private final NodeQueries questions;
    private final Cluster cluster;
    private final Environment ports;
    private final ClusterViewFile memory;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition seen = lock.newCondition();
    private final Condition wanted = lock.newCondition();
    private final Thread thread;
    private final long started;
    private ClusterView view;
    private long watchedAt;

    private ClusterMonitor(String name, Cluster cluster, Path folder, NodeQueries questions, Environment ports) {
        this.cluster = cluster;
        this.questions = questions;
        this.ports = ports;
        this.memory = new ClusterViewFile(ports.disk(), folder);
        this.view = memory.read(name, cluster.self().node().name());
        this.started = ports.ticker().nanos();
        this.watchedAt = started - WATCHED.toNanos();
        this.thread = Thread.ofVirtual().name("console-watch").unstarted(this::run);
    }

    /** @param questions about {@code facts} */
    public static ClusterMonitor start(String name, Cluster cluster, Path folder, NodeQueries questions, Environment ports) {
        ClusterMonitor watch = new ClusterMonitor(name, cluster, folder, questions, ports);
        watch.thread.start();
        return watch;
    }

    /** How the cluster is: no older than a moment, if the nodes answer. */
    public ClusterView now() throws InterruptedException {
        ClusterView last = latest();
        return ports.clock().unixMillis() - last.at() < 2 * PAUSE_WATCHED.toMillis()
                ? last
                : after(last.at(), TIMEOUT.plus(PAUSE_WATCHED));
    }

    /** How the cluster is by answers that all come after this call, and by nothing that is remembered. */
    public ClusterView afresh() throws InterruptedException {
        ClusterView last = latest();
        return poll(
                new ClusterView(last.cluster(), last.seenFrom(), 0, List.of(), List.of()),
                questions.ask("facts", Json.object(), TIMEOUT_OF_COMMANDS));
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
    public ClusterView after(long at, Duration timeout) throws InterruptedException {
        lock.lock();
        try {
            watchedAt = ports.ticker().nanos();
            wanted.signalAll();
            long left = timeout.toNanos();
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
                poll();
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

    private void poll() throws InterruptedException {
        try {
            ClusterView before = latest();
            ClusterView after = poll(before, questions.ask("facts", Json.object(), TIMEOUT));
            if (!after.events().equals(before.events()) || before.nodes().isEmpty()) {
                memory.write(after);
            }
            publish(after);
        } catch (RuntimeException e) {
            LOG.warn("the console cannot look at the cluster now", e);
        }
    }

    private ClusterView poll(ClusterView before, Map<String, JsonNode> answers) {
        long now = ports.clock().unixMillis();
        boolean isEarly = ports.ticker().since(started).compareTo(START) < 0;
        List<NodeView> nodes = new ArrayList<>();
        for (ClusterMember member : cluster.members()) {
            String id = member.node().name();
            NodeView known = before.node(id)
                    .orElseGet(() -> NodeView.neverSeen(id, member.site().region()));
            JsonNode answer = answers.get(id);
            nodes.add(answer != null ? known.answers(answer, now) : known.isSilent(member.isAlive(), isEarly, now));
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
