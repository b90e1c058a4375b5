package meridian.query;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import meridian.cluster.ResourceId;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.ObjectCache;
import meridian.component.Problem;
import meridian.component.RunningComponent;
import meridian.pipeline.Models;
import meridian.pipeline.WorkerPackage;
import meridian.spaces.OpenSpaces;

/** Wires up the queries of one node. Until the first query it has no thread and no process. */
final class RunningQuery implements RunningComponent {
    private final QueryConfig config;
    private final NodeContext node;
    private final QueryJobs jobs;

    record Details(long workers) {}

    RunningQuery(QueryConfig config, NodeContext node) {
        this.config = config;
        this.node = node;
        Path folder = node.folder().resolve("query").toAbsolutePath().normalize();
        node.environment().disk().delete(folder);
        ObjectCache cache = new ObjectCache(node.environment().disk(), "query.cache-size", config.cacheSize());
        ModelStore models = new ModelStore(node);
        node.services().offer(Models.class, models);
        Sources sources = new Sources(
                node,
                new OpenSpaces(node),
                cache,
                models,
                new Catalog<>(node.state(), "view", Catalog.VIEW, QueryApi.View.class));
        this.jobs = new QueryJobs(config, sources, folder);

        new QueryOperations(sources, jobs).register(node.api().forUsersWithGrants());
        new CatalogResources(sources, jobs).register(node.api());
        node.metrics()
                .observe(jobs::counts)
                .gauge("meridian.query.running", "Queries that run on this node", QueryJobs.Counts::running)
                .gauge("meridian.query.queued", "Queries that wait for a worker", QueryJobs.Counts::queued)
                .gauge("meridian.query.cache.bytes", "Disk space of the cached objects", _ -> (double) cache.bytes())
                .counter("meridian.query.succeeded", "Queries that have succeeded", QueryJobs.Counts::succeeded)
                .counter("meridian.query.failed", "Queries that have failed or were canceled", QueryJobs.Counts::failed)
                .counter(
                        "meridian.query.worker.failures",
                        "Workers that crashed or exceeded their memory",
                        QueryJobs.Counts::crashes);
    }

    /** A failed query is its user's problem. A worker that cannot start is the operator's. */
    @Override
    public Optional<ComponentStatus> status() {
        QueryJobs.Counts counts = jobs.counts();
        ComponentStatus status = (config.workersMax() == 0
                        ? new ComponentStatus(ComponentStatus.State.DISABLED, "")
                        : counts.workers() > 0
                                ? new ComponentStatus(
                                        ComponentStatus.State.READY,
                                        counts.running() + " running, " + counts.queued() + " queued")
                                : new ComponentStatus(
                                        ComponentStatus.State.IDLE,
                                        node.services().use(WorkerPackage.class).isInstalled()
                                                ? "starts at the first query"
                                                : "the workers are not installed"))
                .withDetails(new Details(counts.workers()));
        return Optional.of(
                counts.startError().isEmpty()
                        ? status
                        : status.with(Problem.warning(
                                "Query workers fail to start on " + node.links().self(), counts.startError())));
    }

    @Override
    public void close() {
        jobs.close();
    }

    @Override
    public Collection<ResourceId> storedResources() {
        return jobs.cachedResources();
    }
}
