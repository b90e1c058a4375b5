package meridian.spaces;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.access.Permission.Action;
import meridian.api.Declaration;
import meridian.api.ResourceGrant;
import meridian.api.ResourceKind;
import meridian.api.ResourceKind.Port;
import meridian.base.Address;
import meridian.cluster.ResourceId;
import meridian.cluster.VoterPlacement;
import meridian.command.ApiCall;
import meridian.component.Topics;
import meridian.paxos.Content;
import meridian.server.config.Draft;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import meridian.store.Outbox;
import org.jspecify.annotations.Nullable;

/** Spaces as resources of the administration API. */
public final class SpaceKind extends ResourceKind<SpaceKind.Spec, SpaceStatus> {
    public static final SpaceKind KIND = new SpaceKind();

    public static final ApiCall<Move, Boolean> MOVE = new ApiCall<>(
            "POST spaces/{name}/move",
            "Begins to move the leader and the voters of a space or a shard to another region.",
            Move.class,
            Boolean.class);

    public static final ApiCall<Split, Integer> SPLIT = new ApiCall<>(
            "POST spaces/{name}/split",
            "Begins to split a shard in two, and returns the number of shards before.",
            Split.class,
            Integer.class);

    public static final ApiCall<Unsplit, Boolean> UNSPLIT = new ApiCall<>(
            "POST spaces/{name}/unsplit",
            "Allows the shards on both sides of a split key to be merged once they are small.",
            Unsplit.class,
            Boolean.class);

    public static final ApiCall<ApiCall.None, Survey> SURVEY = ApiCall.of(
            "GET regions",
            "Returns the regions and the spaces that you may see, as this node sees them now.",
            Survey.class);

    private enum Protocol {
        RAFT,
        PAXOS
    }

    /** @param copies 0 for one on every node */
    public record Spec(
            String kind,
            String home,
            String survive,
            boolean sharded,
            List<String> splitAt,
            int copies,
            boolean readLeases,
            int port,
            int quotaMib) {}

    public record Move(
            String name,

            @JsonPropertyDescription("The leader's region; for the default space an empty one allows any.")
            String home,

            @JsonPropertyDescription("Move only the shard that has this key.") @Nullable
            String shardOf) {}

    public record Unsplit(
            String name,

            @JsonPropertyDescription("The first key of the upper shard.")
            String at) {}

    public record Split(
            String name,

            @JsonPropertyDescription("The first key of the upper half (default: the median of the largest shard).")
            @Nullable
            String at) {}

    private SpaceKind() {
        super("spaces", "space", "", SpaceStatus.class);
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
        Protocol kind = fields.value(
                "kind",
                Kind.oneOf(Protocol.class),
                "raft",
                "raft, with all of etcd's API, or paxos: single keys, no leader.");
        Spec spec = new Spec(
                Kind.written(kind),
                placement.home(),
                placement.survival().word(),
                fields.value(
                        "sharded",
                        Kinds.YES_OR_NO,
                        "false",
                        "Divide the keys among several groups as they grow. There are no leases or locks."),
                fields.values("split-at", Kinds.TEXT, "The first keys of further shards. Only the creation uses them."),
                fields.value(
                        "copies",
                        Kinds.COUNT_OR_NONE,
                        "0",
                        "Replicas of each key: 3 or 5, or 1 if it survives none. With 0 a sharded space has the fewest, and another has one on every node."),
                fields.value(
                        "read-leases",
                        Kinds.YES_OR_NO,
                        "false",
                        "Serve linearizable reads at home without a round trip to other regions. Trusts the rate of the nodes' clocks."),
                fields.value(
                        "port",
                        Kinds.number("a port, or 0 for none", 0, Spaces.PORT_MAX),
                        "0",
                        "A dedicated port, for plain etcd clients."),
                fields.value(
                        "quota-mib",
                        Kinds.COUNT_OR_NONE,
                        "0",
                        "Its size quota. With 0 it is that of the default space, or none if it is sharded."));
        fields.check(
                kind == Protocol.RAFT || !(spec.sharded || spec.readLeases),
                spec.sharded ? "sharded" : "read-leases",
                "a Paxos space has no leader, and so neither shards nor read leases");
        return spec;
    }

    @Override
    public Optional<String> nameProblem(String name) {
        if (!name.matches(Spaces.NAME)) {
            return Optional.of("a name has up to 26 lower-case letters, digits and dashes, and begins with a letter");
        }
        return Optional.of("the name is reserved")
                .filter(_ -> name.equals(Spaces.DEFAULT) || name.startsWith(Spaces.INTERNAL));
    }

    @Override
    public Set<String> immutableKeys() {
        return Set.of("kind", "survive", "sharded", "copies", "port", "quota-mib");
    }

    @Override
    public Set<String> creationKeys() {
        return Set.of("split-at");
    }

    @Override
    public List<ResourceId> residencyParts(String name) {
        return List.of(Topics.id(Outbox.unsentTopic(name)));
    }

    @Override
    public List<Port> ports(Declaration declaration) {
        Draft<Spec> draft = draft(declaration);
        return draft.isValid("port")
                ? List.of(new Port("port", new Address("0.0.0.0", draft.value().port), false, false))
                : List.of();
    }

    @Override
    public List<ResourceGrant> grants(String name) {
        return List.of(new ResourceGrant(Action.READ_WRITE, id(name), "space:" + name, "*"));
    }
}
