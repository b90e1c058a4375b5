package meridian.spaces.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.base.Address;
import meridian.cluster.VoterPlacement;
import meridian.command.ClusterConnection;
import meridian.component.application.ApplyContext;
import meridian.component.application.Declaration;
import meridian.component.application.FileSection;
import meridian.component.application.Quota;
import meridian.component.application.ResourceType;
import meridian.protocol.CreateSpaceRequest;
import meridian.protocol.DeleteSpaceRequest;
import meridian.protocol.SetHomeRequest;
import meridian.protocol.SetReadLeasesRequest;
import meridian.protocol.SpaceStatus;
import meridian.server.config.Draft;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import meridian.spaces.Spaces;

/** The spaces of an application file. */
public final class SpaceResource implements ResourceType<SpaceResource.Spec> {
    private enum Protocol {
        RAFT,
        PAXOS
    }

    public record Spec(String kind, String home, String survive, boolean sharded, boolean readLeases, int port) {}

    @Override
    public FileSection section() {
        return new FileSection("spaces", "space", FileSection.Content.DATA);
    }

    @Override
    public ObjectNode schema() {
        return Declaration.schema(SpaceResource::read, "A space");
    }

    @Override
    public Spec parse(Declaration declaration) {
        return declaration.read(SpaceResource::read);
    }

    @Override
    public Optional<String> nameProblem(String name) {
        return name.matches(Spaces.NAME)
                ? Optional.of("the name is reserved").filter(_ -> isReserved(name))
                : Optional.of("a name has up to 26 lower-case letters, digits and dashes, and begins with a letter");
    }

    @Override
    public List<Port> ports(Declaration declaration) {
        Draft<Spec> draft = declaration.draft(SpaceResource::read);
        return draft.isValid("port")
                ? List.of(new Port(List.of("port"), new Address("0.0.0.0", draft.value().port), false, false))
                : List.of();
    }

    @Override
    public Optional<Quota> quota(ApplyContext context) {
        return Optional.of(Spaces.QUOTA.send(context.cluster(), true));
    }

    private static Spec read(Fields fields, VoterPlacement placement) {
        Protocol kind = fields.value(
                "kind",
                Kind.oneOf(Protocol.class),
                "raft",
                "raft, with all of etcd's API, or paxos: single keys, no leader.");
        Spec spec = new Spec(
                Kind.written(kind),
                placement.home(),
                placement.survival().word(),
                fields.value("sharded", Kinds.YES_OR_NO, "false", "Divide the keys among several groups as they grow."),
                fields.value("read-leases", Kinds.YES_OR_NO, "false", SpaceCommand.READ_LEASES),
                fields.value(
                        "port",
                        Kinds.number("a port, or 0 for none", 0, Spaces.PORT_MAX),
                        "0",
                        "A dedicated port, for plain etcd clients."));
        fields.check(
                kind == Protocol.RAFT || !(spec.sharded || spec.readLeases),
                spec.sharded ? "sharded" : "read-leases",
                "a Paxos space has neither shards nor read leases");
        return spec;
    }

    private static boolean isReserved(String name) {
        return name.equals(Spaces.DEFAULT) || name.startsWith(Spaces.INTERNAL);
    }

    @Override
    public Set<String> names(ApplyContext context) {
        return SpaceCommand.survey(context.cluster()).getSpacesList().stream()
                .map(SpaceStatus::getName)
                .filter(name -> !isReserved(name))
                .collect(Collectors.toSet());
    }

    @Override
    public Spec get(ApplyContext context, String name) {
        SpaceStatus space = SpaceCommand.find(context.cluster(), name);
        return new Spec(
                space.hasPaxos() ? "paxos" : "raft",
                space.getConfiguredHome(),
                context.declaredSurvival(space.getSurvive()),
                space.getSharded(),
                space.getReadLeases(),
                space.getBasePort());
    }

    @Override
    public Set<String> immutableKeys() {
        return Set.of("kind", "survive", "sharded", "port");
    }

    @Override
    public void check(ApplyContext context, String name, Optional<Spec> current, Spec wanted) {
        current.filter(old -> old.kind.equals("paxos"))
                .ifPresent(old -> Declaration.require(
                        old.home.equals(wanted.home), "a Paxos space cannot move: give it home: " + old.home));
    }

    @Override
    public void apply(ApplyContext context, String name, Optional<Spec> current, Spec wanted) {
        ClusterConnection cluster = context.cluster();
        if (current.isEmpty()) {
            create(cluster, name, wanted);
            return;
        }
        if (current.get().readLeases != wanted.readLeases) {
            cluster.spaces()
                    .setReadLeases(SetReadLeasesRequest.newBuilder()
                            .setName(name)
                            .setEnabled(wanted.readLeases)
                            .build());
        }
        if (!current.get().home.equals(wanted.home)) {
            cluster.spaces()
                    .setHome(SetHomeRequest.newBuilder()
                            .setName(name)
                            .setHome(wanted.home)
                            .build());
        }
    }

    private static void create(ClusterConnection cluster, String name, Spec spec) {
        SpaceCommand.awaitRegions(cluster);
        cluster.spaces()
                .createSpace(CreateSpaceRequest.newBuilder()
                        .setName(name)
                        .setKind(spec.kind)
                        .setHome(spec.home)
                        .setSurvive(spec.survive)
                        .setSharded(spec.sharded)
                        .setReadLeases(spec.readLeases)
                        .setPort(spec.port)
                        .build());
        SpaceCommand.Create.awaitServed(cluster, name);
    }

    @Override
    public void delete(ApplyContext context, String name) {
        context.cluster()
                .spaces()
                .deleteSpace(DeleteSpaceRequest.newBuilder().setName(name).build());
    }

    @Override
    public List<String> grants(String name) {
        return List.of("readwrite space:" + name + " *");
    }
}
