package meridian.flow;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.access.Authorizer;
import meridian.access.Permission;
import meridian.access.Permission.Action;
import meridian.api.Denials;
import meridian.base.Bytes;
import meridian.component.Buckets;
import meridian.pipeline.Connections;
import meridian.pipeline.Input;
import meridian.pipeline.Location;
import meridian.pipeline.ModelName;
import meridian.pipeline.Names;
import meridian.pipeline.Output;
import meridian.pipeline.Pipeline;
import meridian.pipeline.Progress;
import meridian.pipeline.TopicSchema;
import meridian.spaces.Spaces;

/** The permissions that a pipeline needs. Its owner must have them, and its service account gets them. */
final class Permissions {
    static final String FLOW = "flow";
    static final String CONNECTION = Connections.KIND;
    static final String CLUSTER = "flink";
    static final String TOPIC = "topic";
    static final String FILES = "files";

    private Permissions() {}

    /** @param path the key of the file that needs it */
    record Need(String path, Permission permission) {
        String name() {
            return permission.name().toUtf8();
        }

        boolean is(String kind) {
            return permission.kind().equals(kind);
        }
    }

    static List<Need> of(Pipeline pipeline) {
        List<Need> needs = new ArrayList<>();
        pipeline.inputs()
                .forEach((part, input) -> needs.add(new Need(
                        part,
                        switch (input) {
                            case Input.Topic topic -> on(TOPIC, Action.READ, topic.name());
                            case Input.Webhook _ -> on(FLOW, Action.READ, pipeline.name());
                            case Input.Files files ->
                                below(FILES, Action.READ, files.location().prefix());
                            case Input.Keys keys -> below(Spaces.kindOf(keys.space()), Action.READ, keys.prefix());
                            case Input.External external -> on(CONNECTION, Action.READ, external.connection());
                        })));
        pipeline.sources()
                .forEach((name, source) -> source.rejects()
                        .ifPresent(topic -> needs.add(
                                new Need(Progress.source(name) + ".rejects", on(TOPIC, Action.WRITE, topic)))));
        pipeline.sinks()
                .forEach((name, sink) -> needs.add(new Need(
                        Progress.sink(name),
                        switch (sink.output()) {
                            case Output.Topic topic -> on(TOPIC, Action.WRITE, topic.name());
                            case Output.Files files ->
                                below(FILES, Action.READ_WRITE, files.location().prefix());
                            case Output.Keys keys -> below(Spaces.kindOf(keys.space()), Action.WRITE, keys.prefix());
                            case Output.Cache cache -> below("cache", Action.WRITE, cache.prefix());
                            case Output.Jdbc jdbc -> on(CONNECTION, Action.WRITE, jdbc.connection());
                        })));
        pipeline.schemas()
                .forEach((path, origin) -> needs.add(new Need(
                        path,
                        switch (origin) {
                            case TopicSchema.File(Location file) ->
                                on(FILES, Action.READ, file.bucket() + "/" + file.path());
                            case TopicSchema.Registry(String connection) -> on(CONNECTION, Action.READ, connection);
                        })));
        return needs;
    }

    static Stream<String> connections(Pipeline pipeline) {
        return of(pipeline).stream()
                .filter(need -> need.is(CONNECTION))
                .map(Need::name)
                .distinct();
    }

    /** Why this user may not run the pipeline. */
    static Optional<String> denial(Authorizer user, Pipeline pipeline, String cluster) {
        if (!pipeline.functions().isEmpty() && user.owner().isPresent()) {
            return Denials.ofOwner(user, "a Java function");
        }
        List<Permission> needed = new ArrayList<>(List.of(on(FLOW, Action.ADMIN, pipeline.name())));
        of(pipeline).forEach(need -> needed.add(need.permission));
        pipeline.models()
                .forEach(model -> needed.add(
                        on(ModelName.KIND, Action.READ, ModelName.parse(model).name())));
        if (!cluster.isEmpty()) {
            needed.add(on(CLUSTER, Action.WRITE, cluster));
        }
        return Denials.of(user, needed);
    }

    static boolean may(Authorizer user, String kind, Action action, String name) {
        return user.use(kind, action, Bytes.utf8(name)).isEmpty();
    }

    /** Writing includes reading here, because Flink lists a topic's producers to find its open transactions. */
    static Collection<Permission> ofServiceAccount(Pipeline pipeline) {
        Map<List<?>, Permission> granted = new LinkedHashMap<>();
        of(pipeline).stream()
                .filter(need -> !need.is(CONNECTION) && !need.is(FLOW))
                .map(Need::permission)
                .forEach(each -> granted.merge(
                        List.of(each.kind(), each.range()),
                        new Permission(
                                each.kind(),
                                each.action() == Action.READ ? Action.READ : Action.READ_WRITE,
                                each.name(),
                                each.end()),
                        (one, other) -> one.action() == Action.READ ? other : one));
        return Stream.concat(granted.values().stream(), internal(pipeline.name()).stream())
                .toList();
    }

    static List<Permission> internal(String pipeline) {
        String prefix = Names.of(pipeline).prefix();
        return List.of(
                below(TOPIC, Action.ADMIN, prefix),
                below("group", Action.READ, prefix),
                below("transaction", Action.WRITE, prefix),
                below(
                        Buckets.SYSTEM_KIND,
                        Action.READ_WRITE,
                        Resources.folder(pipeline).prefix()));
    }

    static Permission on(String kind, Action action, String name) {
        return Permission.on(kind, action, Bytes.utf8(name));
    }

    private static Permission below(String kind, Action action, String prefix) {
        return Permission.below(kind, action, Bytes.utf8(prefix));
    }
}
