package meridian.telemetry.store;

import static meridian.server.Refusal.Code.UNAVAILABLE;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import meridian.cluster.Residencies;
import meridian.cluster.ResourceId;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.server.Json;
import meridian.server.PipeRpc;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.telemetry.api.TelemetryWorkerApi.Scan;
import meridian.telemetry.spec.Tenants;
import org.jspecify.annotations.Nullable;

/** Runs the worker's scans of one application's parts. A scan needs local copies, so it runs on another node if this one may not store them. */
public final class Scans {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Residencies residencies;
    private final PartStore parts;
    private final WorkerProcess worker;
    private final Rpc<Request, Response> requests;

    /** @param scan has the keys of the parts in place of their files */
    private record Request(String method, Scan scan) {}

    /** @param result null if a part has been replaced */
    private record Response(@Nullable JsonNode result) {}

    public Scans(NodeContext node, PartStore parts, WorkerProcess worker) {
        this.residencies = node.residencies();
        this.parts = parts;
        this.worker = worker;
        this.requests = node.cluster().rpc(Rpc.Spec.bulk("telemetry-scan", Request.class, Response.class), this::serve);
    }

    <R> R run(PipeRpc.Method<Scan, R> method, List<Part> chosen, Function<List<String>, Scan> ofFiles) {
        ResourceId id = Tenants.id(chosen.getFirst().application());
        if (residencies.allowsHere(id)) {
            return parts.withFiles(chosen, files -> worker.call(method, ofFiles.apply(files)));
        }
        Request request = new Request(
                method.name(), ofFiles.apply(chosen.stream().map(Part::key).toList()));
        try {
            JsonNode result = requests.call(residencies.nodeFor(residencies.of(id)), request, TIMEOUT)
                    .join()
                    .result;
            if (result == null || result.isNull()) {
                throw new PartStore.Replaced();
            }
            return Json.MAPPER.convertValue(result, method.response());
        } catch (CompletionException e) {
            throw Refusal.wrapping(
                    e, UNAVAILABLE, "The search failed in the application's regions: " + Tasks.messageOf(e));
        }
    }

    /** Divides the parts of several applications into groups that one node may store. */
    Collection<List<Part>> byNode(Collection<Part> all) {
        return all.stream()
                .collect(Collectors.groupingBy(
                        part -> residencies.of(Tenants.id(part.application())).regions()))
                .values();
    }

    private Response serve(Request request) {
        Scan scan = request.scan;
        List<Part> chosen =
                scan.files().stream().flatMap(key -> Part.parse(key).stream()).toList();
        Refusal.unless(
                residencies.allowsHere(Tenants.id(chosen.getFirst().application())),
                UNAVAILABLE,
                "Its residency has changed.");
        try {
            return new Response(run(
                    new PipeRpc.Method<>(request.method, Scan.class, JsonNode.class),
                    chosen,
                    files -> new Scan(files, scan.range(), scan.stepMillis(), scan.limit(), scan.search())));
        } catch (PartStore.Replaced _) {
            return new Response(null);
        }
    }
}
