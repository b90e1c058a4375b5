package meridian.kafka;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import meridian.access.Permission.Action;
import meridian.api.Declaration;
import meridian.api.ResourceGrant;
import meridian.api.ResourceKind;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.command.ApiCall;
import meridian.component.Topics;
import meridian.paxos.Content;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import org.jspecify.annotations.Nullable;

/** Topics as resources of the administration API. It uses none of Kafka's classes, which a package may lack. */
public final class TopicKind extends ResourceKind<TopicKind.Spec, TopicKind.Status> {
    public static final TopicKind KIND = new TopicKind();

    /** The kind of a topic among the items of a backup. */
    public static final String IN_BACKUPS = "topic";

    public static final ApiCall<Search, Messages> MESSAGES = new ApiCall<>(
            "GET topics/{name}/messages",
            "Returns up to 100 committed messages of a topic, the newest first.",
            Search.class,
            Messages.class);

    /** A topic with one replica keeps it when the cluster grows if it has this setting of its own. */
    public static final Map<String, String> SINGLE_REPLICA = Map.of("min.insync.replicas", "1");

    /** Kafka's setting for the number of messages between flushes. */
    private static final String FLUSH = "flush.messages";

    private static final String NEVER = Long.toString(Long.MAX_VALUE);

    /**
     * Kafka stores no placement, so that of an existing topic is derived from its replicas.
     *
     * @param home empty if the preferred leaders are in several regions
     * @param partitions null for the current number, or for the brokers' default
     * @param settings without the one that {@code fsync} implies
     */
    public record Spec(
            String home, String survive, @Nullable Integer partitions, boolean fsync, Map<String, String> settings) {
        public Spec {
            settings = new TreeMap<>(settings);
            fsync = settings.containsKey(FLUSH) ? settings.get(FLUSH).equals("1") : fsync;
            settings.remove(FLUSH, NEVER);
        }

        /** Returns the settings by which Kafka implements it, apart from the placement. */
        public Map<String, String> allSettings() {
            Map<String, String> all = new TreeMap<>(settings);
            if (!fsync) {
                all.putIfAbsent(FLUSH, NEVER);
            }
            return all;
        }

        public VoterPlacement placement() {
            return new VoterPlacement(home, Survival.parse(survive));
        }
    }

    /** @param settings those that differ from the brokers' defaults; empty for a user who may only write */
    public record Status(List<Partition> partitions, Map<String, String> settings) {}

    /**
     * @param leader the id of a broker, like the replicas
     * @param begin the first offset; null if the leader has not responded
     */
    public record Partition(
            int partition,
            @Nullable Integer leader,
            List<Integer> replicas,
            List<Integer> inSync,
            @Nullable Long begin,
            @Nullable Long end) {}

    public record Search(
            String name,

            @JsonPropertyDescription("Only those whose key or value contains this text.") @Nullable
            String search,

            @JsonPropertyDescription("The value of `older` in an earlier response.") @Nullable
            String before,

            @JsonPropertyDescription("The value of `newer` in an earlier response.") @Nullable
            String after) {}

    /**
     * The cursors have one offset for each partition.
     *
     * @param older empty at the beginning of the topic
     * @param incomplete whether messages between the two cursors are missing
     */
    public record Messages(List<Topics.Message> messages, String older, String newer, boolean incomplete) {}

    private TopicKind() {
        super("topics", "topic", "topic", Status.class);
    }

    @Override
    public Content content() {
        return Content.DATA;
    }

    @Override
    public boolean hasResidency() {
        return true;
    }

    @Override
    protected Spec read(Fields fields, Declaration declaration) {
        VoterPlacement placement = declaration.placement(fields);
        Integer partitions = partitions(fields);
        Optional<Boolean> fsync =
                fields.optional("fsync", Kinds.YES_OR_NO, "Acknowledge messages only when they are on disk (default).");
        Spec spec = new Spec(
                placement.home(),
                placement.survival().word(),
                partitions,
                fsync.orElse(true),
                fields.namedValues("settings", Kinds.TEXT, "Topic settings, by their names in Kafka."));
        fields.check(
                fsync.orElse(spec.fsync) == spec.fsync,
                "fsync",
                "fsync contradicts the setting " + FLUSH + ": change both, or remove the setting");
        return spec;
    }

    static @Nullable Integer partitions(Fields fields) {
        return fields.optional(
                        "partitions",
                        Kinds.number("a whole number from 1 to 10000", 1, 10_000),
                        "The number of partitions (default: 1). It cannot decrease, and more change which partition a key maps to.")
                .orElse(null);
    }

    @Override
    public Optional<String> nameProblem(String name) {
        return name.matches("[A-Za-z0-9._-]{1,249}")
                ? Optional.of("the name is reserved").filter(_ -> InternalTopics.contains(name))
                : Optional.of("a topic's name has up to 249 letters, digits, dots, dashes and underscores");
    }

    @Override
    public Set<String> immutableKeys() {
        return Set.of("survive");
    }

    @Override
    public List<ResourceGrant> grants(String name) {
        return List.of(grant(Action.READ_WRITE, name));
    }

    @Override
    public boolean startsAtFirstUse() {
        return true;
    }
}
