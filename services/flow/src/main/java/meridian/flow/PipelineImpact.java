package meridian.flow;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.component.Buckets;
import meridian.component.Impact;
import meridian.component.RegionFailure;
import meridian.component.ResourceImpact;
import meridian.pipeline.Input;
import meridian.pipeline.Location;
import meridian.pipeline.Names;
import meridian.pipeline.Output;
import meridian.pipeline.Pipeline;
import meridian.pipeline.Progress;
import meridian.pipeline.TopicSchema;

/**
 * The impact of a region's failure on the pipelines that run or are scheduled.
 *
 * @param active the number of pipelines that need a worker now
 * @param capacities how many pipelines each node can run
 */
record PipelineImpact(long active, Map<NodeId, Integer> capacities) {
    private static final Impact EXTERNAL =
            Impact.unknown("connections and Flink clusters are not checked").with(Impact.Loss.NONE);

    static List<ResourceImpact> survey(FlowState state, Scheduler scheduler)
            throws InterruptedException, ExecutionException {
        List<FlowState.Deployed> all = state.all();
        long active = all.stream().filter(each -> state.settled(each).isEmpty()).count();
        // Asking for capacities starts Kafka, which an active pipeline has done already.
        PipelineImpact impact = new PipelineImpact(active, active == 0 ? Map.of() : scheduler.capacities());
        return all.stream()
                .filter(each ->
                        state.settled(each).isEmpty() || state.nextRun(each).isPresent())
                .map(each -> impact.of(each, state))
                .toList();
    }

    private ResourceImpact of(FlowState.Deployed deployed, FlowState state) {
        String host = state.host(deployed.name()).get().orElse("");
        Set<String> staging = state.fence(deployed.name())
                .get()
                .filter(_ -> state.settled(deployed).isEmpty())
                .map(fence -> Resources.stagingTopics(deployed.pipeline(), new Names(deployed.name(), fence.epoch()))
                        .keySet())
                .orElse(Set.of());
        return new ResourceImpact(
                "pipeline " + deployed.name(),
                ResourceImpact.readersOf(Permissions.FLOW, deployed.name()),
                failure -> of(deployed.pipeline(), host, failure)
                        .and(Impact.worst(staging.stream().map(topic -> failure.storedIn("topic " + topic))))
                        .and(EXTERNAL.when(!deployed.version().cluster().isEmpty())));
    }

    Impact of(Pipeline pipeline, String host, RegionFailure failure) {
        int workers = capacities.entrySet().stream()
                .filter(each -> failure.spares(each.getKey().name()))
                .mapToInt(Map.Entry::getValue)
                .sum();
        return Impact.stops("the other regions have too few workers")
                .when(!failure.spares(host) && workers < active)
                .and(failure.needs(ResourceImpact.DEFAULT_SPACE))
                .and(failure.storedIn("bucket " + Buckets.SYSTEM))
                .and(ofSources(pipeline, failure))
                .and(ofSinks(pipeline, failure))
                .and(Impact.worst(pipeline.schemas().values().stream().map(origin -> switch (origin) {
                    case TopicSchema.File(Location file) -> failure.needs("bucket " + file.bucket());
                    case TopicSchema.Registry _ -> EXTERNAL;
                })));
    }

    private static Impact ofSources(Pipeline pipeline, RegionFailure failure) {
        Stream<Impact> rejects = pipeline.sources().values().stream()
                .flatMap(source -> source.rejects().stream())
                .map(topic -> failure.needs("topic " + topic));
        Stream<Impact> inputs = pipeline.inputs().entrySet().stream().map(source -> switch (source.getValue()) {
            case Input.Topic topic -> failure.needs("topic " + topic.name());
            case Input.Webhook _ ->
                failure.storedIn("topic "
                        + new Names(pipeline.name(), 0)
                                .webhook(source.getKey()
                                        .substring(Progress.source("").length())));
            case Input.Files files -> failure.needs("bucket " + files.location().bucket());
            case Input.Keys keys -> failure.needs("space " + keys.space());
            case Input.External _ -> EXTERNAL;
        });
        return Impact.worst(Stream.concat(inputs, rejects));
    }

    private static Impact ofSinks(Pipeline pipeline, RegionFailure failure) {
        return Impact.worst(pipeline.sinks().values().stream().map(sink -> switch (sink.output()) {
            case Output.Topic topic ->
                failure.needs("topic " + topic.name()).and(failure.needs("topic __transaction_state"));
            case Output.Files files ->
                failure.needs("bucket " + files.location().bucket());
            case Output.Keys keys -> failure.needs("space " + keys.space());
            case Output.Cache _ -> failure.needs("cache");
            case Output.Jdbc _ -> EXTERNAL;
        }));
    }
}
