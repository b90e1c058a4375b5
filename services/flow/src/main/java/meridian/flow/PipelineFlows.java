package meridian.flow;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.List;
import java.util.stream.Stream;
import meridian.api.DataFlow;
import meridian.base.Address;
import meridian.cluster.Residency;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.component.NodeContext;
import meridian.component.Topics;
import meridian.pipeline.Connection;
import meridian.pipeline.Input;
import meridian.pipeline.Output;
import meridian.pipeline.Pipeline;
import meridian.server.Refusal;
import meridian.spaces.Spaces;

/** Says from where to where a pipeline copies content. Its checkpoints and internal topics make it a destination too. */
record PipelineFlows(NodeContext node, FlowState state) {
    /** Stands for the unknown cluster that runs a packaged job. */
    static final String PACKAGED = "packaged";

    /** @param cluster the external Flink cluster, or an empty text */
    Stream<DataFlow> of(Pipeline pipeline, String cluster) {
        ResourceId id = PipelineKind.KIND.id(pipeline.name());
        List<ResourceId> destinations = Stream.of(
                        pipeline.sinks().values().stream().map(sink -> idOf(sink.output())),
                        pipeline.sources().values().stream()
                                .flatMap(source -> source.rejects().stream())
                                .map(Topics::id),
                        cluster.isEmpty()
                                ? Stream.<ResourceId>empty()
                                : Stream.of(ResourceType.FLINK_CLUSTER.id(cluster)),
                        Stream.of(id))
                .flatMap(ids -> ids)
                .toList();
        return sources(pipeline).flatMap(from -> destinations.stream().map(to -> new DataFlow(id, from, to)));
    }

    /** Returns the flows of the pipelines that have not been stopped. */
    Stream<DataFlow> all() {
        return state.all().stream()
                .filter(each -> each.deployment().goal() != Deployment.Goal.STOPPED)
                .flatMap(each -> of(
                        each.pipeline(),
                        each.deployment().goal() == Deployment.Goal.PACKAGED
                                ? PACKAGED
                                : each.version().cluster()));
    }

    /** Refuses a pipeline that would violate a residency. A new one without any gets that of its sources, which this stores on request. */
    void admit(Pipeline pipeline, String cluster, boolean stores) {
        ResourceId id = PipelineKind.KIND.id(pipeline.name());
        List<ResourceId> parts = PipelineKind.KIND.residencyParts(pipeline.name());
        ResidencyTable table = node.residencies().table();
        Residency residency = table.of(id).restricts()
                        || state.find(pipeline.name()).isPresent()
                ? table.of(id)
                : sources(pipeline)
                        .filter(source -> table.exportRefusal(source, id).isPresent())
                        .map(table::of)
                        .reduce(
                                Residency.ANYWHERE,
                                (one, other) -> one.intersect(other)
                                        .orElseThrow(() -> new Refusal(
                                                REFUSED, "The residencies of its sources have no region in common.")));
        DataFlow.requireAllowed(of(pipeline, cluster), table.with(id, residency, parts));
        if (stores) {
            node.residencies().set(id, residency, parts, false);
        }
    }

    /** Refuses a preview on a node that may not store what it reads. */
    void requireReadableHere(Pipeline pipeline) {
        sources(pipeline)
                .forEach(id -> Refusal.unless(
                        node.residencies().allowsHere(id),
                        REFUSED,
                        id + " must stay in " + node.residencies().of(id).describe() + ": use a node there."));
    }

    /** A source outside the cluster has no residency, so its content gets that of the pipeline. */
    private Stream<ResourceId> sources(Pipeline pipeline) {
        ResourceId own = PipelineKind.KIND.id(pipeline.name());
        return pipeline.inputs().values().stream()
                .flatMap(input -> switch (input) {
                    case Input.Topic topic -> Stream.of(Topics.id(topic.name()));
                    case Input.Files files ->
                        Stream.of(ResourceType.BUCKET.id(files.location().bucket()));
                    case Input.Keys keys -> Stream.of(Spaces.id(keys.space()));
                    case Input.Webhook _ -> Stream.of(own);
                    case Input.External external ->
                        Stream.concat(
                                Stream.of(own),
                                state
                                        .connection(external.connection())
                                        .get()
                                        .flatMap(Connection::postgresDatabase)
                                        .map(ResourceType.DATABASE::id)
                                        .stream());
                })
                .distinct();
    }

    private ResourceId idOf(Output output) {
        return switch (output) {
            case Output.Topic topic -> Topics.id(topic.name());
            case Output.Files files -> ResourceType.BUCKET.id(files.location().bucket());
            case Output.Keys keys -> Spaces.id(keys.space());
            case Output.Cache cache -> ResourceType.CACHE_KEY.id(cache.prefix());
            case Output.Jdbc jdbc ->
                state.connection(jdbc.connection())
                        .get()
                        .filter(this::isToMember)
                        .flatMap(Connection::postgresDatabase)
                        .map(ResourceType.DATABASE::id)
                        .orElse(ResourceType.CONNECTION.id(jdbc.connection()));
        };
    }

    private boolean isToMember(Connection connection) {
        String host = connection.url().getHost();
        return new Address(host, 0).isLoopback()
                || node.store().group().members().stream()
                        .anyMatch(member -> member.peer().host().equals(host));
    }
}
