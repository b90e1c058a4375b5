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
import meridian.component.FaultTolerance;
import meridian.server.Json;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls all nodes: frequently while a page is open, otherwise occasionally to record events. A page thus loads complete
 * at once, even while a node is down.
 */
public final class ClusterMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterMonitor.class);
    private static final Duration TIMEOUT = Duration.ofMillis(900);
    private static final Duration TIMEOUT_OF_COMMANDS = Duration.ofSeconds(4);
    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final Duration PAUSE_WATCHED = Duration.ofSeconds(1);

    /** A client that sent a request within this time counts as watching. */
    private static final Duration WATCHED = Duration.ofSeconds(30);

    /** Time that a starting node needs to connect to its peers. */
    private static final Duration START = Duration.ofSeconds(20);

    private static final int EVENTS_MAX = 300;

    private final NodeQueries questions;
    private final FaultTolerance.Survey survey;
    private final Cluster cluster;
    private final Environment ports;
    private final ClusterViewFile memory;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition seen = lock.newCondition();
    private final Condition wanted = lock.newCondition();
    private final Thread thread;
    private final long started;
    private volatile ClusterView view;
    private volatile long watchedAt;
    private long surveyedAt;
    private volatile FaultTolerance tolerance = FaultTolerance.NOT_CHECKED;

    /** @param questions queries for {@code facts} */
    public ClusterMonitor(
            String name,
            Cluster cluster,
            Path folder,
            NodeQueries questions,
            FaultTolerance.Survey survey,
            Environment ports) {
        this.cluster = cluster;
        this.questions = questions;
        this.survey = survey;
        this.ports = ports;
        this.memory = new ClusterViewFile(ports.disk(), folder);
        this.view = memory.read(name, cluster.self().node().name());
        this.started = ports.ticker().nanos();
        this.watchedAt = started - WATCHED.toNanos();
        this.surveyedAt = watchedAt;
        this.thread = Tasks.service("console-watch", this::run);
    }

    public void start() {
        thread.start();
    }

    /** Returns the cluster's status, and waits for the next poll if the last one is old. */
    public ClusterView now() throws InterruptedException {
        ClusterView last = view;
        return ports.clock().unixMillis() - last.at() < 2 * PAUSE_WATCHED.toMillis()
                ? last
                : after(last.at(), TIMEOUT.plus(PAUSE_WATCHED));
    }

    /** Returns the result of the last poll, and does not make the polls more frequent. */
    public ClusterView latest() {
        return view;
    }

    /** Returns the cluster status from responses received after this call only, without cached data. */
    public ClusterView refresh() throws InterruptedException {
        ClusterView last = view;
        return poll(
                new ClusterView(last.cluster(), last.seenFrom(), 0, List.of(), List.of()),
                questions.request("facts", Json.object(), TIMEOUT_OF_COMMANDS));
    }

    /** Waits for a poll later than {@code at}; returns the last one on timeout. */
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
            // Interrupted by close().
        }
    }

    /** Waits until the next poll. A new watcher cuts the long interval short, but never the short one. */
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
            surveyIfWatched();
            ClusterView before = view;
            ClusterView after = poll(before, questions.request("facts", Json.object(), TIMEOUT));
            if (!after.events().equals(before.events()) || before.nodes().isEmpty()) {
                memory.write(after);
            }
            publish(after);
        } catch (RuntimeException e) {
            LOG.warn("the console failed to poll the cluster", e);
        }
    }

    /** A survey asks every component about all its resources, so none is taken without an open page. */
    private void surveyIfWatched() {
        if (!pause().equals(PAUSE_WATCHED)) {
            tolerance = FaultTolerance.NOT_CHECKED;
        } else if (ports.ticker().since(surveyedAt).compareTo(PAUSE) >= 0) {
            surveyedAt = ports.ticker().nanos();
            survey.take().exceptionally(_ -> FaultTolerance.NOT_CHECKED).thenAccept(result -> tolerance = result);
        }
    }

    private ClusterView poll(ClusterView before, Map<String, JsonNode> responses) {
        long now = ports.clock().unixMillis();
        boolean isEarly = ports.ticker().since(started).compareTo(START) < 0;
        List<NodeView> nodes = new ArrayList<>();
        for (ClusterMember member : cluster.members()) {
            String id = member.node().name();
            NodeView known = before.node(id)
                    .orElseGet(() -> NodeView.neverSeen(id, member.site().region()));
            JsonNode response = responses.get(id);
            nodes.add(
                    response != null ? known.responses(response, now) : known.isSilent(member.isAlive(), isEarly, now));
        }
        ClusterView after = new ClusterView(before.cluster(), before.seenFrom(), now, nodes, before.events());
        List<Event> events = new ArrayList<>(before.events());
        events.addAll(Event.between(before, after));
        return new ClusterView(
                before.cluster(),
                before.seenFrom(),
                now,
                nodes,
                events.subList(Math.max(0, events.size() - EVENTS_MAX), events.size()),
                tolerance);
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
