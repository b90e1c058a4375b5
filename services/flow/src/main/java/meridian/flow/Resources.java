package meridian.flow;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.AccessKey;
import meridian.access.ApiToken;
import meridian.base.Bytes;
import meridian.base.Formats;
import meridian.base.Hashes;
import meridian.base.Poll;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.component.Buckets;
import meridian.component.CacheClient;
import meridian.component.NodeContext;
import meridian.component.ObjectSource;
import meridian.component.Topics;
import meridian.pipeline.Connection;
import meridian.pipeline.Input;
import meridian.pipeline.Location;
import meridian.pipeline.Models;
import meridian.pipeline.Names;
import meridian.pipeline.Output;
import meridian.pipeline.Pipeline;
import meridian.pipeline.Progress;
import meridian.pipeline.TopicSchema;
import meridian.pipeline.WorkerApi;
import meridian.server.PortConfig;
import meridian.server.Refusal;
import meridian.server.TlsFiles;

/** The topics, buckets, spaces and connections that pipelines use. */
record Resources(NodeContext node, FlowConfig config, FlowState state, KeyAccess keys, NodeAddresses addresses) {
    private static final int JAR_BYTES_MAX = 32 << 20;
    private static final Duration METADATA_TIMEOUT = Duration.ofSeconds(3);
    private static final String MESSAGE_BYTES_MAX = Integer.toString(8 << 20);
    private static final Map<String, String> INPUT = Map.of(
            "retention.ms", Long.toString(Duration.ofDays(14).toMillis()), "max.message.bytes", MESSAGE_BYTES_MAX);
    /** The worker deletes what it has delivered. */
    private static final Map<String, String> OUTPUT = Map.of(
            "retention.ms", "-1", "segment.bytes", Integer.toString(64 << 20), "max.message.bytes", MESSAGE_BYTES_MAX);

    private static final Map<String, String> POSITION =
            Map.of("cleanup.policy", "compact", "segment.bytes", Integer.toString(2 << 20));

    static Location folder(String pipeline) {
        return new Location(Buckets.SYSTEM, "flow/" + pipeline);
    }

    PipelineFlows flows() {
        return new PipelineFlows(node, state);
    }

    Topics topics() {
        return node.services()
                .find(Topics.class)
                .orElseThrow(() -> new Refusal(REFUSED, "Pipelines need Kafka on this node: see kafka.startup."));
    }

    Buckets buckets() {
        return node.services()
                .find(Buckets.class)
                .orElseThrow(
                        () -> new Refusal(REFUSED, "Pipelines need object storage on this node: see files.startup."));
    }

    /** All topics. Brokers learn of a new topic after its creation was acknowledged, so it waits briefly for those of the pipeline. */
    Set<String> awaitTopics(Pipeline pipeline, Set<ResourceId> pending) {
        List<String> needed = Permissions.of(pipeline).stream()
                .filter(need -> need.is(Permissions.TOPIC))
                .map(Permissions.Need::name)
                .filter(name -> !pending.contains(ResourceType.TOPIC.id(name)))
                .toList();
        Set<String> found = new HashSet<>();
        Poll.until(METADATA_TIMEOUT, () -> {
            found.addAll(topics().list().keySet());
            return found.containsAll(needed);
        });
        return found;
    }

    /** What the pipeline names but does not exist, by the key of the file. */
    Map<String, String> missing(Pipeline pipeline, Set<String> topics) {
        return missing(pipeline, topics, Set.of());
    }

    private Optional<String> spaceError(String space, boolean needsLog, Set<ResourceId> pending) {
        return pending.contains(ResourceType.SPACE.id(space)) ? Optional.empty() : keys.error(space, needsLog);
    }

    /** @param pending the resources of the same application file, which may not exist yet */
    Map<String, String> missing(Pipeline pipeline, Set<String> topics, Set<ResourceId> pending) {
        Map<String, String> missing = new LinkedHashMap<>();
        for (Permissions.Need need : Permissions.of(pipeline)) {
            String name = need.name().split("/", 2)[0];
            if (need.is(Permissions.TOPIC)
                    && !topics.contains(name)
                    && !pending.contains(ResourceType.TOPIC.id(name))) {
                missing.put(need.path(), "topic \"" + name + "\" does not exist");
            } else if (need.is(Permissions.FILES)
                    && !pending.contains(ResourceType.BUCKET.id(name))
                    && (name.equals(Buckets.SYSTEM) || !buckets().exists(name))) {
                missing.put(need.path(), "bucket \"" + name + "\" does not exist");
            }
        }
        pipeline.inputs()
                .forEach((part, read) -> (switch (read) {
                            case Input.Keys input -> spaceError(input.space(), true, pending);
                            case Input.Http http -> connectionError(http.connection(), each -> !each.isDatabase());
                            case Input.Jdbc jdbc -> connectionError(jdbc.connection(), Connection::isDatabase);
                            case Input.Capture capture ->
                                connectionError(
                                        capture.connection(),
                                        each -> each.isDatabase() && each.isPostgres() == capture.postgres());
                            case Input.Topic _, Input.Webhook _, Input.Files _ -> Optional.<String>empty();
                        })
                        .ifPresent(error -> missing.put(part, error)));
        pipeline.sinks()
                .forEach((name, sink) -> (switch (sink.output()) {
                            case Output.Keys output -> spaceError(output.space(), false, pending);
                            case Output.Cache _ ->
                                Optional.of("this node runs no cache")
                                        .filter(_ -> node.services()
                                                .find(CacheClient.class)
                                                .isEmpty());
                            case Output.Jdbc jdbc -> connectionError(jdbc.connection(), Connection::isDatabase);
                            case Output.Topic _, Output.Files _ -> Optional.<String>empty();
                        })
                        .ifPresent(error -> missing.put(Progress.sink(name), error)));
        pipeline.schemas().forEach((path, origin) -> {
            if (origin instanceof TopicSchema.Registry(String connection)) {
                connectionError(connection, each -> !each.isDatabase()).ifPresent(error -> missing.put(path, error));
            }
        });
        return missing;
    }

    private Optional<String> connectionError(String name, Predicate<Connection> fits) {
        Optional<Connection> connection = state.connection(name).get();
        return connection.filter(fits).isPresent()
                ? Optional.empty()
                : Optional.of("connection \"" + name + "\" "
                        + (connection.isEmpty() ? "does not exist" : "is of another type"));
    }

    /** The topics that outlive the pipeline's state. */
    void createPermanentTopics(Pipeline pipeline, Set<String> existing) {
        Names names = Names.of(pipeline.name());
        Stream.concat(
                        Stream.of(names.rejects()),
                        pipeline.sources().keySet().stream()
                                .filter(name -> pipeline.source(name).input() instanceof Input.Webhook)
                                .map(names::webhook))
                .filter(topic -> !existing.contains(topic))
                .forEach(topic -> topics().create(topic, 1, INPUT));
    }

    /** Their settings, by name. */
    static Map<String, Map<String, String>> stagingTopics(Pipeline pipeline, Names names) {
        Map<String, Map<String, String>> topics = new HashMap<>();
        pipeline.sources().forEach((name, source) -> {
            if (source.input() instanceof Input.Staged input) {
                topics.put(names.staging(name, input), INPUT);
                topics.put(Names.position(names.staging(name, input)), POSITION);
            }
        });
        pipeline.sinks().forEach((name, sink) -> {
            if (sink.output() instanceof Output.Staged output) {
                topics.put(names.staging(name, output), OUTPUT);
            }
        });
        return topics;
    }

    /** Returns whether the rows of a staged sink have reached their target, up to these offsets. */
    boolean isDelivered(String pipeline, String topic, Map<Integer, Long> ends) {
        Map<Integer, Topics.Range> rest = new HashMap<>();
        ends.forEach((partition, end) -> {
            long delivered = state.mark(pipeline, Names.delivered(topic, partition))
                    .get()
                    .map(mark -> Long.parseLong(mark.split(" ", 2)[0]))
                    .orElse(0L);
            if (delivered < end) {
                rest.put(partition, new Topics.Range(delivered, end));
            }
        });
        if (rest.isEmpty()) {
            return true;
        }
        Topics.Page page = topics().read(new Topics.Read(topic, rest, "", 1));
        return page.messages().isEmpty() && page.remaining().isEmpty();
    }

    /** Returns whether no transaction is open before these offsets. */
    boolean isStable(String topic, Map<Integer, Long> ends) {
        return topics().ranges(topic, 0).entrySet().stream()
                .allMatch(range -> range.getValue().end() >= ends.getOrDefault(range.getKey(), 0L));
    }

    /** The jars of its functions. */
    List<byte[]> jars(Pipeline pipeline) {
        return pipeline.functions().values().stream()
                .map(Pipeline.Function::jar)
                .distinct()
                .map(jar -> {
                    ObjectSource objects = node.services().use(ObjectSource.class);
                    objects.catchUp();
                    ObjectSource.StoredObject object = objects.find(jar.bucket(), jar.path())
                            .filter(each -> each.size() <= JAR_BYTES_MAX)
                            .orElseThrow(() -> new Refusal(
                                    REFUSED,
                                    jar + " does not exist, or exceeds " + Formats.bytes(JAR_BYTES_MAX) + "."));
                    return object.content().read(0, (int) object.size());
                })
                .toList();
    }

    /** The current versions of its models. */
    Map<String, String> models(Pipeline pipeline) {
        return pipeline.models().stream()
                .collect(Collectors.toMap(
                        model -> model,
                        model -> node.services().use(Models.class).pin(model)));
    }

    static List<String> digests(List<byte[]> jars) {
        return jars.stream()
                .map(jar -> HexFormat.of().formatHex(Hashes.sha256().digest(jar)))
                .toList();
    }

    Map<String, Connection> connections(Stream<String> names) {
        Map<String, Connection> connections = new HashMap<>();
        names.forEach(name -> state.connection(name).get().ifPresent(connection -> connections.put(name, connection)));
        return connections;
    }

    /** Empty for Flink within the worker. */
    Map<String, String> cluster(String name) {
        return name.isEmpty()
                ? Map.of()
                : Optional.ofNullable(config.clusters().get(name))
                        .orElseThrow(() ->
                                new Refusal(REFUSED, "There is no Flink cluster \"" + name + "\" in flow.clusters."));
    }

    WorkerApi.Environment environment(Pipeline pipeline, ApiToken.Issued login, List<WorkerApi.Node> nodes) {
        String authorities = config.authorities()
                .or(() -> node.settings().peerTls().flatMap(TlsFiles::authorities))
                .map(file -> Refusal.unlessReadable(
                        "flow.authorities",
                        file,
                        node.environment().disk(),
                        pem -> Bytes.wrap(pem).toUtf8()))
                .orElse("");
        PortConfig broker = topics().loginPort();
        Map<String, String> kafka = new HashMap<>(Map.of(
                "bootstrap.servers", nodes.stream().map(WorkerApi.Node::kafka).collect(Collectors.joining(",")),
                "security.protocol", broker.tls().isPresent() ? "SASL_SSL" : "SASL_PLAINTEXT",
                "sasl.mechanism", "PLAIN",
                "sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";"
                                .formatted(login.token().user(), login.secret()),
                "request.timeout.ms", "10000",
                "enable.metrics.push", "false",
                "metric.reporters", ""));
        if (!authorities.isEmpty()) {
            kafka.putAll(Map.of("ssl.truststore.type", "PEM", "ssl.truststore.certificates", authorities));
        }
        AccessKey key = buckets().accessKey(login.secret());
        return new WorkerApi.Environment(
                kafka,
                nodes,
                new WorkerApi.Login(login.secret(), key.id(), key.secret()),
                authorities,
                connections(Permissions.connections(pipeline)),
                maskKey());
    }

    private String maskKey() {
        return node.state()
                .transact(txn -> state.maskKey().get(txn).orElseGet(() -> {
                    String key = Stream.generate(this::randomId).limit(4).collect(Collectors.joining());
                    state.maskKey().put(txn, key);
                    return key;
                }));
    }

    String randomId() {
        return HexFormat.of().toHexDigits(node.environment().randomness().nextLong());
    }
}
