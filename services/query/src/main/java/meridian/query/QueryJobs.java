package meridian.query;

import static meridian.server.Refusal.Code.BUSY;
import static meridian.server.Refusal.Code.NOT_FOUND;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.analysis.Task;
import meridian.api.Request;
import meridian.base.Formats;
import meridian.base.OnDemandTimer;
import meridian.cluster.ResourceId;
import meridian.component.NodeContext;
import meridian.pipeline.WorkerPackage;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queues the jobs of this node, assigns them to workers, and enforces their limits. */
final class QueryJobs implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QueryJobs.class);
    private static final int JOBS_MAX = 256;
    private static final int JOBS_PER_USER = 32;
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(15);

    /** A client may stop fetching while a pager shows the beginning. */
    private static final Duration RESULT_TIMEOUT = Duration.ofMinutes(5);

    private final QueryConfig config;
    private final Sources sources;
    private final NodeContext node;
    private final Path folder;
    private final RemoteJobs remote;
    private final OnDemandTimer checks = new OnDemandTimer(
            CompletableFuture.delayedExecutor(CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS, Tasks.VIRTUAL),
            this::check);

    /** The jobs whose outcome the client has not fetched yet, by id. */
    private final Map<String, QueryJob> open = new ConcurrentHashMap<>();

    private final Set<QueryJob> withFiles = ConcurrentHashMap.newKeySet();
    private final List<QueryJob> queued = new ArrayList<>();
    private final Map<QueryJob, Worker> running = new HashMap<>();
    private final Deque<Worker> idle = new ArrayDeque<>();
    private int succeeded;
    private int failed;
    private int crashes;
    private String startError = "";
    private boolean closed;

    record Counts(int workers, int running, int queued, int succeeded, int failed, int crashes, String startError) {}

    QueryJobs(QueryConfig config, Sources sources, Path folder) {
        this.config = config;
        this.sources = sources;
        this.node = sources.node();
        this.folder = folder;
        sources.cache().obeying(node.residencies());
        this.remote = new RemoteJobs(node, this);
    }

    QueryApi.Status start(Request request, Task task, Consumer<QueryJob> afterwards) {
        return poll(request, submit(request, task, Set.of(), afterwards));
    }

    /**
     * Queues a job, and returns its id.
     *
     * @param resources those that another node has seen the task read
     */
    String submit(Request request, Task task, Set<ResourceId> resources, Consumer<QueryJob> afterwards) {
        if (config.workersMax() == 0) {
            throw new Refusal(NOT_FOUND, "This node runs no queries: see query.workers-max.");
        }
        node.services()
                .use(WorkerPackage.class)
                .requireInstalled(node.links().self().name());
        QueryJob job = new QueryJob(request, task, afterwards, sources, folder);
        job.access.resources().addAll(resources);
        synchronized (this) {
            Refusal.unless(!closed, UNAVAILABLE, "The node is stopping.");
            if (open.size() >= JOBS_MAX || ofSameUser(open.values(), job) >= JOBS_PER_USER) {
                throw new Refusal(BUSY, "Too many queries are open; try again.");
            }
            open.put(job.id, job);
            queued.add(job);
            dispatch();
        }
        checks.start();
        return job.id;
    }

    /** Runs a job to its end, which {@code query.timeout} limits, and discards its result. */
    void await(Request request, Task task, Consumer<QueryJob> afterwards) {
        QueryApi.Status status = start(request, task, afterwards);
        while (!status.complete()) {
            status = poll(request, status.id());
        }
    }

    QueryApi.Status poll(Request request, String id) {
        QueryJob job = find(request, id)
                .orElseThrow(() -> new Refusal(
                        NOT_FOUND, "This node does not know the query; it was canceled, or the node was restarted."));
        boolean over = true;
        try {
            QueryApi.Status status = job.poll(remote);
            over = status.complete();
            return status;
        } finally {
            if (over) {
                forget(job);
            }
        }
    }

    /** Returns the ids of the resources that a job reads. The set grows while the job runs. */
    Set<ResourceId> resources(String id) {
        return Optional.ofNullable(open.get(id))
                .map(job -> job.access.resources())
                .orElse(Set.of());
    }

    boolean cancel(Request request, String id) {
        find(request, id).ifPresent(this::forget);
        return true;
    }

    private Optional<QueryJob> find(Request request, String id) {
        return Optional.ofNullable(open.get(id))
                .filter(job -> job.request.owner().equals(request.owner()));
    }

    private void forget(QueryJob job) {
        open.remove(job.id);
        job.error.complete("The query was canceled.");
    }

    private static long ofSameUser(Collection<QueryJob> jobs, QueryJob job) {
        return jobs.stream()
                .filter(each -> each.request.owner().equals(job.request.owner()))
                .count();
    }

    private synchronized void dispatch() {
        queued.removeIf(job -> job.error.isDone());
        for (QueryJob job : List.copyOf(queued)) {
            int share = job.request.user().isOpen() ? config.workersMax() : Math.max(1, config.workersMax() - 1);
            if (running.size() < config.workersMax() && ofSameUser(running.keySet(), job) < share) {
                Worker worker = idle.stream()
                        .filter(each -> each.isAlive() && each.userFolder.equals(job.userFolder))
                        .findFirst()
                        .orElseGet(() -> new Worker(node, config, job.userFolder, job.id));
                idle.remove(worker);
                queued.remove(job);
                running.put(job, worker);
                withFiles.add(job);
                Tasks.run(() -> {
                    try {
                        job.run(worker, config);
                    } finally {
                        finished(job, worker);
                    }
                });
            }
        }
    }

    private synchronized void finished(QueryJob job, Worker worker) {
        running.remove(job);
        idle.addFirst(worker);
        failed += job.error.isDone() && job.access.elsewhere().isEmpty() ? 1 : 0;
        succeeded += job.error.isDone() ? 0 : 1;
        crashes += worker.crash().isPresent() ? 1 : 0;
        startError = worker.hasStarted() ? "" : worker.crash().orElse(startError);
        job.end();
        dispatch();
    }

    /** Returns whether there is anything left to check. */
    private boolean check() {
        for (QueryJob job : open.values()) {
            job.access.revocation().ifPresent(job.error::complete);
            if (job.sinceLastPoll().compareTo(job.hasEnded() ? RESULT_TIMEOUT : CLIENT_TIMEOUT) > 0) {
                forget(job);
            }
        }
        try {
            takeExpiredWorkers().forEach(Worker::close);
            checkDisk();
        } catch (UncheckedIOException e) {
            LOG.warn("Failed to delete the files of a query: {}", e.getMessage());
        }
        return !open.isEmpty() || !withFiles.isEmpty() || counts().workers() > 0;
    }

    private void checkDisk() {
        Map<QueryJob, Long> sizes = new HashMap<>();
        for (QueryJob job : List.copyOf(withFiles)) {
            if (!job.error.isDone()) {
                sizes.put(job, job.scratchBytes());
            } else if (job.hasEnded()) {
                withFiles.remove(job);
                job.deleteFiles();
            }
        }
        if (node.diskAlarm().reserve().available() < 0 && !sources.cache().evictUnused()) {
            sizes.keySet().forEach(job -> job.error.complete("The disk is full, except for node.disk-reserve."));
        } else if (sizes.values().stream().mapToLong(Long::longValue).sum() > config.scratchSize()) {
            Collections.max(sizes.entrySet(), Map.Entry.comparingByValue())
                    .getKey()
                    .error
                    .complete("The query exceeded query.scratch-size, which is " + Formats.bytes(config.scratchSize())
                            + ".");
        }
    }

    private synchronized List<Worker> takeExpiredWorkers() {
        dispatch();
        // The most recently used come first. Those of other users make room for the workers that run.
        int kept = config.workersMax() - running.size();
        List<Worker> expired = new ArrayList<>(idle);
        idle.stream()
                .filter(worker -> worker.isAlive() && worker.idleTime().compareTo(config.idleTimeout()) <= 0)
                .limit(kept)
                .forEach(expired::remove);
        idle.removeAll(expired);
        return expired;
    }

    List<ResourceId> cachedResources() {
        return sources.cache().resources();
    }

    synchronized Counts counts() {
        return new Counts(
                idle.size() + running.size(), running.size(), queued.size(), succeeded, failed, crashes, startError);
    }

    @Override
    public synchronized void close() {
        closed = true;
        open.values().forEach(job -> job.error.complete("The node is stopping."));
        open.clear();
        Stream.concat(idle.stream(), running.values().stream()).forEach(Worker::close);
    }
}
