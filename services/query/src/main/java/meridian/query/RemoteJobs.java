package meridian.query;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import meridian.analysis.Task;
import meridian.api.Request;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.cluster.Residency;
import meridian.cluster.ResourceId;
import meridian.cluster.Rpc;
import meridian.component.AccessFeed;
import meridian.component.NodeContext;
import meridian.component.RemoteAccess;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** Runs a job on a node that may store its sources. The result passes through the memory of this node only. */
final class RemoteJobs {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final NodeContext node;
    private final QueryJobs jobs;
    private final Rpc<Start, Response> starts;
    private final Rpc<Fetch, Response> polls;

    /** @param resources those that the job is known to read. They make it move on only to regions that all of them allow */
    private record Start(Bytes caller, Task task, Set<ResourceId> resources) {}

    private record Fetch(Bytes caller, String id) {}

    /** @param resources those that the job has read so far */
    private record Response(
            QueryApi.@Nullable Status status,
            String error,
            @Nullable Set<ResourceId> resources) {}

    /** A job on another node, which cancels it when it is no longer polled. */
    record Handle(NodeId node, QueryApi.Status last) {}

    RemoteJobs(NodeContext node, QueryJobs jobs) {
        this.node = node;
        this.jobs = jobs;
        this.starts = node.cluster()
                .rpc(
                        Rpc.Spec.bulk("query-start", Start.class, Response.class),
                        start -> respond(
                                start.caller, request -> jobs.submit(request, start.task, start.resources, _ -> {})));
        this.polls = node.cluster()
                .rpc(
                        Rpc.Spec.bulk("query-poll", Fetch.class, Response.class),
                        poll -> respond(poll.caller, _ -> poll.id));
    }

    /** Polls a job for another node. An error can quote data too, so it also comes with the job's resources. */
    private Response respond(Bytes caller, Function<Request, String> idOfJob) {
        Set<ResourceId> resources = Set.of();
        try {
            Request request = requestOf(caller);
            String id = idOfJob.apply(request);
            resources = jobs.resources(id);
            QueryApi.Status status = jobs.poll(request, id);
            return new Response(status, "", Set.copyOf(resources));
        } catch (Refusal e) {
            return new Response(null, Tasks.messageOf(e), Set.copyOf(resources));
        }
    }

    private Request requestOf(Bytes caller) {
        return node.api().forwarded(RemoteAccess.decode(caller), "", "Queries/create");
    }

    Handle start(QueryJob job, Residency residency) {
        return call(
                job,
                starts,
                node.residencies().nodeFor(residency),
                new Start(AccessFeed.encode(job.request.caller()), job.task, job.access.resources()));
    }

    Handle poll(QueryJob job, Handle remote) {
        return call(job, polls, remote.node, new Fetch(AccessFeed.encode(job.request.caller()), remote.last.id()));
    }

    private static <Q> Handle call(QueryJob job, Rpc<Q, Response> rpc, NodeId on, Q request) {
        Response response = rpc.call(on, request, TIMEOUT)
                .exceptionally(e -> new Response(null, "The query failed on " + on + ": " + Tasks.messageOf(e), null))
                .join();
        job.access.requireServable(Objects.requireNonNullElse(response.resources, Set.<ResourceId>of()).stream());
        return new Handle(
                on, Optional.ofNullable(response.status).orElseThrow(() -> new Refusal(REFUSED, response.error)));
    }
}
