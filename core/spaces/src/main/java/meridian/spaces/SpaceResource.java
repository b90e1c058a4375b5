package meridian.spaces;

import static meridian.server.Refusal.Code.INVALID;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import meridian.access.Authorizer;
import meridian.api.Change;
import meridian.api.Declaration;
import meridian.api.Denials;
import meridian.api.Endpoints;
import meridian.api.Item;
import meridian.api.Quota;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.api.StoreReplies;
import meridian.base.Bytes;
import meridian.base.Poll;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.component.NodeContext;
import meridian.protocol.CreateSpaceRequest;
import meridian.server.Refusal;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Space;
import meridian.spaces.catalogue.SystemGroup;
import meridian.spaces.placement.CatalogueChanges;
import meridian.store.Reply;

/** Serves {@link SpaceKind}. Users see the spaces in which they have a grant, and only root changes them. */
record SpaceResource(Spaces spaces, SystemGroup first, SpacesConfig config, SpaceResidency residency, NodeContext node)
        implements Resource<SpaceKind.Spec, SpaceStatus> {
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(2);
    private static final int MIB_SHIFT = 20;

    void register() {
        node.api().serve(this);
        node.api().forAllUsers().local(SpaceKind.SURVEY, (request, _) -> survey(request));
        Endpoints api = node.api().forRoot();
        api.audited(SpaceKind.MOVE, (_, move) -> {
            var _ = Declaration.awaitSites(node.cluster());
            String key = Objects.requireNonNullElse(move.shardOf(), "");
            return done(
                    key.isEmpty()
                            ? spaces.setHome(move.name(), move.home())
                            : spaces.setHome(move.name(), Bytes.utf8(key), move.home()));
        });
        api.audited(
                SpaceKind.UNSPLIT,
                (_, unsplit) ->
                        done(new CatalogueChanges(first, config).unsplit(unsplit.name(), Bytes.utf8(unsplit.at()))));
        api.audited(
                SpaceKind.SPLIT,
                (_, split) -> split(split.name(), Bytes.utf8(Objects.requireNonNullElse(split.at(), ""))));
    }

    private Survey survey(Request request) {
        return spaces.survey().join().visibleTo(request.user());
    }

    private static boolean done(CompletableFuture<Reply<Boolean>> change) {
        return StoreReplies.await(CompletableFuture.completedFuture(change.join()))
                .value();
    }

    /** A shard that is starting, splitting or moving cannot be split, so the request is repeated until none is. */
    private int split(String name, Bytes key) {
        for (long begin = node.environment().ticker().nanos(); ; ) {
            Catalogue before = first.catalogue();
            CompletableFuture<Reply<Boolean>> request = spaces.split(name, key);
            if (!(request.join() instanceof Reply.NotApplied<Boolean>)
                    || (isSettled(before, name) && isSettled(first.catalogue(), name))
                    || node.environment().ticker().since(begin).compareTo(SETTLE_TIMEOUT) > 0) {
                done(request);
                return (int) shards(before, name)
                        .filter(shard -> !shard.isRetiring())
                        .count();
            }
            Poll.until(Duration.ofSeconds(1), () -> isSettled(first.catalogue(), name));
        }
    }

    private static Stream<Group> shards(Catalogue catalogue, String name) {
        return catalogue.space(name).filter(space -> space.replication().sharded()).stream()
                .flatMap(space -> catalogue.groupsOf(space).stream());
    }

    private static boolean isSettled(Catalogue catalogue, String name) {
        return shards(catalogue, name).allMatch(catalogue::isSettled);
    }

    @Override
    public SpaceKind kind() {
        return SpaceKind.KIND;
    }

    @Override
    public Optional<String> denial(Authorizer user, Use use, String name) {
        return use.isRead() && Spaces.isVisible(name, user)
                ? Optional.empty()
                : Denials.ofRoot(user)
                        .map(root -> use.isRead()
                                ? "Permission denied: a role must grant a permission with `--on " + Spaces.kindOf(name)
                                        + "`."
                                : root);
    }

    /** Operators need the list most when there is no leader. */
    @Override
    public boolean readsNeedLeader() {
        return false;
    }

    @Override
    public Collection<String> names() {
        return Stream.concat(
                        Stream.of(Spaces.DEFAULT),
                        first.catalogue().spaces().stream().map(Space::name))
                .toList();
    }

    @Override
    public Optional<SpaceKind.Spec> find(String name) {
        if (name.equals(Spaces.DEFAULT)) {
            String survive = Declaration.written(Survival.NODE, node.cluster());
            return Optional.of(
                    new SpaceKind.Spec("raft", first.catalogue().home(), survive, false, List.of(), 0, false, 0, 0));
        }
        return first.catalogue()
                .space(name)
                .map(space -> new SpaceKind.Spec(
                        space.paxos().isPresent() ? "paxos" : "raft",
                        space.home(),
                        Declaration.written(space.survival(), node.cluster()),
                        space.replication().sharded(),
                        List.of(),
                        space.replication().copies(),
                        space.hasReadLeases(),
                        space.port(),
                        (int) (space.quotaBytes() >> MIB_SHIFT)));
    }

    @Override
    public SpaceStatus status(Request request, String name) {
        return describe(request, List.of(name)).stream()
                .findFirst()
                .orElseThrow(() -> Refusal.notFound("space", name))
                .observed();
    }

    @Override
    public List<Item<SpaceStatus>> describe(Request request, List<String> names) {
        return survey(request).spaces().stream()
                .filter(space -> names.contains(space.name()))
                .flatMap(space -> find(space.name()).map(spec -> kind().item(space.name(), spec, space)).stream())
                .toList();
    }

    @Override
    public Optional<Quota> quota() {
        return Optional.of(
                new Quota("spaces.max", config.max(), first.catalogue().spaces().size()));
    }

    @Override
    public SpaceKind.Spec complete(SpaceKind.Spec wanted, Optional<SpaceKind.Spec> current) {
        int fewest = wanted.survive().equals(Survival.NONE.word()) ? 1 : VoterPlacement.DOMAINS;
        return wanted.copies() > 0 || !wanted.sharded()
                ? wanted
                : new SpaceKind.Spec(
                        wanted.kind(),
                        wanted.home(),
                        wanted.survive(),
                        true,
                        wanted.splitAt(),
                        current.map(SpaceKind.Spec::copies).orElse(fewest),
                        wanted.readLeases(),
                        wanted.port(),
                        wanted.quotaMib());
    }

    @Override
    public void check(Request request, Change<SpaceKind.Spec> change) {
        requireOfClients(change.name());
        Refusal.unless(
                !change.name().equals(Spaces.DEFAULT) || !change.residency().restricts(),
                INVALID,
                "Every node needs the default space: create another space for keys with a residency.");
        change.current()
                .filter(old -> !old.survive().equals(change.wanted().survive()))
                .ifPresent(
                        old -> Refusal.unless(
                                old.kind().equals("raft")
                                        && (old.copies() == 0
                                                || (old.copies() == 1)
                                                        == change.wanted()
                                                                .survive()
                                                                .equals(Survival.NONE.word())),
                                INVALID,
                                "what it survives cannot change in this way, because its number of copies or its acceptors are fixed"));
        change.current()
                .filter(old -> old.kind().equals("paxos") && change.residency().allows(old.home()))
                .ifPresent(old -> Refusal.unless(
                        old.home().equals(change.wanted().home()),
                        INVALID,
                        "a Paxos space cannot move: give it home: " + old.home()));
    }

    private static void requireOfClients(String name) {
        Refusal.unless(
                !name.startsWith(Spaces.INTERNAL),
                INVALID,
                "Spaces that begin with " + Spaces.INTERNAL + " belong to the nodes.");
    }

    @Override
    public void apply(Request request, Change<SpaceKind.Spec> change) {
        SpaceKind.Spec wanted = change.wanted();
        SpaceKind.Spec current = change.current().orElse(wanted);
        if (change.current().isEmpty()) {
            create(change.name(), wanted);
        } else if (node.residencies().table().find(kind().id(change.name())).isPresent()) {
            done(residency.update(
                    change.name(),
                    space -> current.survive().equals(wanted.survive())
                            ? space
                            : space.with(Survival.parse(wanted.survive()))));
        }
        if (current.readLeases() != wanted.readLeases()) {
            done(spaces.setReadLeases(change.name(), wanted.readLeases()));
        }
        if (!current.home().equals(wanted.home())) {
            done(
                    wanted.kind().equals("paxos")
                            ? residency.update(change.name(), space -> space.withHome(wanted.home()))
                            : spaces.setHome(change.name(), wanted.home()));
        }
    }

    private void create(String name, SpaceKind.Spec spec) {
        done(spaces.create(CreateSpaceRequest.newBuilder()
                .setName(name)
                .setKind(spec.kind())
                .setHome(spec.home())
                .setSurvive(spec.survive())
                .setSharded(spec.sharded())
                .addAllSplitKeys(
                        spec.splitAt().stream().map(ByteString::copyFromUtf8).toList())
                .setCopies(spec.copies())
                .setReadLeases(spec.readLeases())
                .setPort(spec.port())
                .setQuotaBytes((long) spec.quotaMib() << MIB_SHIFT)
                .build()));
        Poll.until(READY_TIMEOUT, () -> {
            Survey survey = spaces.survey().join();
            return survey.space(name).filter(space -> isServed(space, survey)).isPresent();
        });
    }

    /** Returns whether it is served from its home region, and by all nodes that are up. */
    private static boolean isServed(SpaceStatus space, Survey survey) {
        if (!space.shards().isEmpty()) {
            return space.shards().stream()
                    .allMatch(shard ->
                            shard.group().ledFromHome() && shard.activity().isEmpty());
        }
        GroupStatus group = space.group();
        return (group.paxos() != null || group.ledFromHome())
                && group.nodes(GroupStatus.Replica::ready).size()
                        >= survey.regions().stream().mapToInt(Survey.Region::up).sum();
    }

    @Override
    public void delete(Request request, String name) {
        requireOfClients(name);
        done(spaces.delete(name));
    }
}
