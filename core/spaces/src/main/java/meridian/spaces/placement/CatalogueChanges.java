package meridian.spaces.placement;

import static meridian.api.Declaration.require;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.cluster.Residency;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.paxos.AcceptorId;
import meridian.paxos.Configuration;
import meridian.protocol.CreateSpaceRequest;
import meridian.raft.Member;
import meridian.spaces.SpaceResidency;
import meridian.spaces.Spaces;
import meridian.spaces.SpacesConfig;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.CatalogueFormat;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Replication;
import meridian.spaces.catalogue.Space;
import meridian.spaces.catalogue.SystemGroup;
import meridian.spaces.health.NodeState;
import meridian.spaces.health.SpaceHealth;
import meridian.store.Reply;
import meridian.store.SystemKeys;
import meridian.store.apply.CatalogueRows;

/** Validates requests against the latest catalogue, and writes the next one by compare-and-set. */
public record CatalogueChanges(SystemGroup first, SpacesConfig config) {
    private static final int ATTEMPTS_MAX = 10;
    private static final int SPLIT_KEYS_MAX = 1000;

    /** Every node has all split keys in memory. */
    private static final int SPLIT_KEY_BYTES_MAX = 512;

    public CompletableFuture<Reply<Boolean>> announce(Site site) {
        return change(catalogue -> catalogue.with(site, first.members()), ATTEMPTS_MAX);
    }

    public CompletableFuture<Reply<Boolean>> create(CreateSpaceRequest request, Map<NodeId, NodeState> received) {
        return create(request, Residency.ANYWHERE, received);
    }

    public CompletableFuture<Reply<Boolean>> create(
            CreateSpaceRequest request, Residency residency, Map<NodeId, NodeState> received) {
        return change(
                catalogue -> {
                    Space space = withReadLeases(
                            space(request, residency, new SpaceHealth(catalogue, received)), request.getReadLeases());
                    if (!space.isEverywhere()) {
                        Catalogue next = catalogue.with(space);
                        for (KeyRange range : ranges(request)) {
                            next = next.with(newGroup(
                                            next.lastNumber() + 1,
                                            space,
                                            range,
                                            space.home(),
                                            new SpaceHealth(next, received))
                                    .withPin(!range.start().isEmpty()));
                        }
                        // A component must be able to start.
                        new SpaceLimits(config, next)
                                .exceeded(0, space.isInternal() ? List.of() : first.nodes())
                                .ifPresent(reason -> require(false, reason));
                        return next;
                    }
                    return catalogue
                            .with(space)
                            .withVoters(
                                    space.number(),
                                    space.paxos().isPresent() ? Set.of() : Member.voters(space.founders()));
                },
                ATTEMPTS_MAX);
    }

    private static List<KeyRange> ranges(CreateSpaceRequest request) {
        require(request.getSharded() || request.getSplitKeysCount() == 0, "only a sharded space has split keys");
        require(
                request.getSplitKeysCount() <= SPLIT_KEYS_MAX,
                "a new space has at most " + SPLIT_KEYS_MAX + " split keys");
        List<KeyRange> ranges = new ArrayList<>(List.of(KeyRange.ALL));
        request.getSplitKeysList().stream()
                .map(key -> Bytes.wrap(key.toByteArray()))
                .sorted()
                .distinct()
                .forEach(key -> {
                    checkSplitKey(key);
                    ranges.add(new KeyRange(ranges.removeLast().start(), key));
                    ranges.add(KeyRange.from(key));
                });
        return ranges;
    }

    private static void checkSplitKey(Bytes key) {
        require(key.length() <= SPLIT_KEY_BYTES_MAX, "a split key has at most " + SPLIT_KEY_BYTES_MAX + " bytes");
        require(
                key.compareTo(Bytes.EMPTY.successor()) > 0 && SystemKeys.OF_CLIENTS.contains(key),
                "a split key must leave room for keys on both sides");
    }

    private Group newGroup(int number, Space space, KeyRange range, String home, SpaceHealth survey) {
        return new Group(
                number,
                space.number(),
                range,
                home,
                Group.founders(first.members(), voters(space.placement(home), survey)));
    }

    public CompletableFuture<Reply<Boolean>> unsplit(String name, Bytes key) {
        return change(
                catalogue -> {
                    Group shard = shardOf(name, key, catalogue);
                    require(
                            !key.isEmpty() && shard.range().start().equals(key),
                            "no shard starts at this key: see meridian space show " + name);
                    return catalogue.with(shard.withPin(false));
                },
                ATTEMPTS_MAX);
    }

    /** @param pinned whether a user has chosen the key */
    public CompletableFuture<Reply<Boolean>> split(
            String name, Bytes key, boolean pinned, Map<NodeId, NodeState> received) {
        return change(
                catalogue -> {
                    Group parent = shardOf(name, key, catalogue);
                    checkSplitKey(key);
                    require(!parent.range().start().equals(key), "a shard already starts at this key");
                    require(
                            pinned
                                    || catalogue.spaceOf(parent).restrictions().stream()
                                            .noneMatch(each -> each.protects(key)),
                            "the space has a residency, and all regions store the split keys: name the key to split at");
                    splitObstacle(parent, new SpaceHealth(catalogue, received))
                            .ifPresent(reason -> require(false, reason));
                    return catalogue.splitting(parent, key, pinned, Group.founders(first.members(), parent.voters()));
                },
                ATTEMPTS_MAX);
    }

    public Optional<String> splitObstacle(Group shard, SpaceHealth survey) {
        if (!survey.catalogue().isSettled(shard)) {
            return Optional.of("shard " + shard.number() + " is still starting, splitting, merging or moving");
        }
        return survey.missingReplica(shard.number(), shard.voters())
                .map(node -> "the replica of shard " + shard.number() + " on " + node + " is not ready")
                .or(() -> new SpaceLimits(config, survey.catalogue()).exceeded(1, shard.voters()));
    }

    private static Group shardOf(String name, Bytes key, Catalogue catalogue) {
        require(
                !name.equals(Spaces.DEFAULT)
                        && find(name, catalogue).replication().sharded(),
                "space " + name + " is not sharded");
        return catalogue.groupsOf(find(name, catalogue)).stream()
                .filter(group -> !group.isRetiring() && group.range().contains(key))
                .findFirst()
                .orElseThrow();
    }

    private Replication replication(CreateSpaceRequest request, Survival survival) {
        if (!request.getSharded() && request.getCopies() == 0 && request.getSplitKeysCount() == 0) {
            return Replication.EVERYWHERE;
        }
        require(!request.getKind().equals("paxos"), "a Paxos space has neither shards nor a number of copies");
        List<Integer> allowed = survival == Survival.NONE ? List.of(1) : List.of(3, 5);
        int copies = request.getCopies() == 0 ? allowed.getFirst() : request.getCopies();
        require(allowed.contains(copies), "a space has 3 or 5 copies, or 1 if it survives none");
        return new Replication(copies, request.getSharded(), false, false);
    }

    private Space space(CreateSpaceRequest request, Residency residency, SpaceHealth survey) {
        Catalogue catalogue = survey.catalogue();
        check(request, catalogue);
        String home = request.getHome().isEmpty()
                ? catalogue.region(first.raft().self().node())
                : request.getHome();
        Survival goal = Survival.parse(request.getSurvive());
        VoterPlacement placement = new VoterPlacement(
                        home, goal == Survival.NODE && request.getCopies() == 1 ? Survival.NONE : goal)
                .within(residency);
        Replication replication = replication(request, placement.survival())
                .with(
                        residency.restricts()
                                ? List.of(SpaceResidency.restriction(request.getName(), residency))
                                : List.of());
        List<NodeId> voters = voters(placement, survey);
        List<Member> founders = founders(voters);
        return new Space(
                catalogue.lastNumber() + 1,
                request.getName(),
                home,
                placement.survival(),
                request.getPort(),
                request.getQuotaBytes(),
                first.control().access().revision(),
                founders,
                request.getKind().equals("paxos") ? Optional.of(acceptors(voters, founders)) : Optional.empty(),
                replication);
    }

    private List<Member> founders(List<NodeId> voters) {
        return first.members().stream()
                .map(each -> voters.contains(each.node()) ? each.withVote() : each.asLearner())
                .toList();
    }

    /** Creates all spaces of a backup at once, when all members are up. */
    public CompletableFuture<Reply<Boolean>> restore(Catalogue backup, Map<NodeId, NodeState> received) {
        return change(
                catalogue -> {
                    List<Site> sites = catalogue.sitesOf(first.members());
                    require(catalogue.lastNumber() == 0, "they are restored already");
                    require(
                            sites.stream()
                                            .filter(each -> received.containsKey(each.node()))
                                            .count()
                                    == first.members().size(),
                            "a member is missing");
                    require(
                            received.values().stream()
                                            .map(NodeState::backup)
                                            .distinct()
                                            .count()
                                    == 1,
                            "members have different backups");
                    String home =
                            sites.stream().anyMatch(each -> each.region().equals(backup.home())) ? backup.home() : "";
                    Catalogue next = new Catalogue(home, backup.lastNumber(), sites);
                    for (Space old : backup.spaces()) {
                        Space space = restored(old, sites, new SpaceHealth(catalogue, received));
                        next = next.with(space);
                        for (Group group : space.isEverywhere() ? List.<Group>of() : backup.groupsOf(old)) {
                            String region =
                                    space.placement(group.home()).lack(sites).isEmpty() ? group.home() : space.home();
                            next = next.with(newGroup(
                                            group.number(),
                                            space,
                                            group.range(),
                                            region,
                                            new SpaceHealth(next, received))
                                    .withPin(group.pinned()));
                        }
                    }
                    return next;
                },
                ATTEMPTS_MAX);
    }

    /** Places a space from a backup in this cluster. If its regions or zones are missing, it uses the available ones. */
    private Space restored(Space old, List<Site> all, SpaceHealth survey) {
        Residency residency = old.residency(KeyRange.ALL);
        List<Site> sites = residency.allowed(all);
        require(!sites.isEmpty(), "a space needs a node in " + residency.describe());
        String home = sites.stream().anyMatch(each -> each.region().equals(old.home()))
                ? old.home()
                : sites.getFirst().region();
        Survival survival =
                new VoterPlacement(home, old.survival()).lack(sites).isEmpty() ? old.survival() : Survival.NODE;
        List<NodeId> voters = voters(new VoterPlacement(home, survival).within(residency), survey);
        List<Member> founders = founders(voters);
        return new Space(
                old.number(),
                old.name(),
                home,
                survival,
                old.port(),
                old.quotaBytes(),
                first.control().access().revision(),
                founders,
                old.paxos().map(_ -> acceptors(voters, founders)),
                old.isEverywhere() || old.placement(home).lack(sites).isEmpty()
                        ? old.replication()
                        : new Replication(
                                VoterPlacement.DOMAINS,
                                old.replication().sharded(),
                                false,
                                old.hasReadLeases(),
                                old.restrictions()));
    }

    /** Returns the first configuration of a Paxos space, with one acceptor in each failure domain. */
    private static Configuration acceptors(List<NodeId> voters, List<Member> founders) {
        return new Configuration(
                1,
                voters.stream()
                        .limit(VoterPlacement.DOMAINS)
                        .flatMap(node ->
                                founders.stream().filter(each -> each.node().equals(node)))
                        .map(each -> new AcceptorId(each.node(), each.incarnation(), 1))
                        .toList(),
                List.of());
    }

    /** Stores the next configuration of a Paxos space, on the condition that the space is in the preceding epoch. */
    public CompletableFuture<Reply<Boolean>> advance(int number, Configuration next) {
        return change(
                catalogue -> catalogue.with(catalogue
                        .space(number)
                        .filter(space -> space.paxos().orElseThrow().epoch() + 1 == next.epoch())
                        .orElseThrow(() -> new IllegalArgumentException("that epoch is outdated"))
                        .with(next)),
                ATTEMPTS_MAX);
    }

    private void check(CreateSpaceRequest request, Catalogue catalogue) {
        String name = request.getName();
        int port = request.getPort();
        require(
                name.matches(Spaces.NAME),
                "a space's name has up to 26 small letters, digits and dashes, and begins with a letter");
        require(
                !name.equals(Spaces.DEFAULT) && catalogue.space(name).isEmpty(),
                "there is a space " + name + " already");
        List<NodeId> holders = catalogue.holders(name, first.nodes());
        require(
                holders.isEmpty(),
                "the deleted space " + name + " may still be served by " + holders
                        + ": retry once they have seen the deletion, or remove those that are permanently gone");
        require(catalogue.spaces().size() < config.max(), "spaces.max allows " + config.max() + " spaces");
        require(List.of("", "raft", "paxos").contains(request.getKind()), "a space is of the kind raft or paxos");
        require(request.getQuotaBytes() >= 0, "a quota cannot be negative");
        require(port >= 0 && port <= Spaces.PORT_MAX, "a space's port is at most " + Spaces.PORT_MAX);
        require(
                port == 0 || catalogue.spaces().stream().noneMatch(each -> each.port() == port),
                "another space has port " + port);
    }

    /** Chooses voters among the responsive nodes, and prefers those near the home region. */
    private List<NodeId> voters(VoterPlacement placement, SpaceHealth survey) {
        List<Member> members = first.members();
        Map<NodeId, Integer> replicas = survey.catalogue().replicasByNode();
        Map<String, Double> distances = survey.roundTripMillis(placement.home());
        List<Site> sites = first.stayingSites(survey.catalogue()).stream()
                .filter(site -> survey.received().containsKey(site.node()))
                .sorted(Comparator.<Site>comparingDouble(
                                site -> distances.getOrDefault(site.region(), Double.MAX_VALUE))
                        .thenComparing(site -> !survey.disk(site.node()).hasRoomFor(0))
                        .thenComparingInt(site -> replicas.getOrDefault(site.node(), 0))
                        .thenComparing(Site::node))
                .toList();
        List<NodeId> silent = members.stream()
                .map(Member::node)
                .filter(node -> sites.stream().noneMatch(site -> site.node().equals(node)))
                .toList();
        placement
                .lack(sites)
                .ifPresent(lack ->
                        require(false, lack + (silent.isEmpty() ? "" : "; or wait for " + silent + ", not seen yet")));
        return placement.voters(sites).stream().map(Site::node).toList();
    }

    public CompletableFuture<Reply<Boolean>> delete(String name) {
        return change(catalogue -> catalogue.deleting(find(name, catalogue), first.nodes()), ATTEMPTS_MAX);
    }

    /** Confirms that this node has deleted its replicas of these groups, if a deletion is waiting for that. */
    public CompletableFuture<?> release(Set<Integer> deleted) {
        Set<Integer> numbers = Set.copyOf(deleted);
        UnaryOperator<Catalogue> release =
                catalogue -> catalogue.releasing(first.raft().self().node(), numbers, first.nodes());
        Catalogue known = first.catalogue();
        return release.apply(known).equals(known)
                ? CompletableFuture.completedFuture(true)
                : change(release, ATTEMPTS_MAX);
    }

    /** Replaces the catalogue, unless it has changed meanwhile. */
    public CompletableFuture<Reply<Boolean>> replace(Catalogue expected, Catalogue next) {
        return change(
                catalogue -> {
                    require(catalogue.equals(expected), "the catalogue has changed");
                    return next;
                },
                1);
    }

    public CompletableFuture<Reply<Boolean>> setHome(
            String name, Bytes key, String region, Map<NodeId, NodeState> received) {
        return change(
                catalogue -> move(shardOf(name, key, catalogue), region, new SpaceHealth(catalogue, received)),
                ATTEMPTS_MAX);
    }

    private Catalogue move(Group group, String region, SpaceHealth survey) {
        Catalogue catalogue = survey.catalogue();
        Space space = catalogue.spaceOf(group);
        // With a voter there the leader can move, even while another region is down.
        if (space.survival() != Survival.REGION
                || !space.residency(group.range()).allows(region)
                || group.voters().stream().map(catalogue::region).noneMatch(region::equals)) {
            var _ = voters(space.placement(group.withHome(region)), survey);
        }
        return space.isEverywhere()
                ? catalogue.withVoters(group.number(), Set.of())
                : catalogue.with(group.withHome(region));
    }

    /** Changes a space's home region. The default space gets a voter and its leader there. */
    public CompletableFuture<Reply<Boolean>> setHome(String name, String region, Map<NodeId, NodeState> received) {
        return change(
                catalogue -> {
                    if (name.equals(Spaces.DEFAULT)) {
                        require(
                                region.isEmpty()
                                        || first.eligibleSites(catalogue).stream()
                                                .anyMatch(site -> site.region().equals(region)),
                                name + " has no voter in " + region);
                        return catalogue.withHome(region);
                    }
                    Space space = find(name, catalogue);
                    require(space.paxos().isEmpty(), "a Paxos space has no leader, and so no home");
                    Catalogue next = catalogue;
                    for (Group group : catalogue.groupsOf(space)) {
                        next = move(group, region, new SpaceHealth(next, received));
                    }
                    return next.with(space.withHome(region));
                },
                ATTEMPTS_MAX);
    }

    public CompletableFuture<Reply<Boolean>> setReadLeases(String name, boolean enabled) {
        return change(
                catalogue -> {
                    require(
                            !name.equals(Spaces.DEFAULT),
                            "the default space has no read leases: create a space for these keys");
                    return catalogue.with(withReadLeases(find(name, catalogue), enabled));
                },
                ATTEMPTS_MAX);
    }

    public CompletableFuture<Reply<Boolean>> change(String name, BiFunction<Catalogue, Space, Catalogue> change) {
        return change(catalogue -> change.apply(catalogue, find(name, catalogue)), ATTEMPTS_MAX);
    }

    private Space withReadLeases(Space space, boolean enabled) {
        if (enabled) {
            require(space.paxos().isEmpty(), "a Paxos space has no leader, and so no read leases");
        }
        return space.withReadLeases(enabled);
    }

    private static Space find(String name, Catalogue catalogue) {
        require(!name.equals(Spaces.DEFAULT), "the default space always exists");
        return catalogue.space(name).orElseThrow(() -> new IllegalArgumentException("there is no space " + name));
    }

    private CompletableFuture<Reply<Boolean>> change(UnaryOperator<Catalogue> change, int attempts) {
        if (attempts == 0) {
            return CompletableFuture.completedFuture(
                    Reply.notApplied(Outcome.Refusal.OVERTAKEN, "too many concurrent catalogue changes"));
        }
        return first.control()
                .catchUp()
                .thenCompose(current -> current instanceof Reply.Done<Boolean>
                        ? attempt(change)
                        : CompletableFuture.completedFuture(current))
                .thenCompose(reply -> reply instanceof Reply.Done<Boolean> done && !done.value()
                        ? change(change, attempts - 1)
                        : CompletableFuture.completedFuture(reply));
    }

    private CompletableFuture<Reply<Boolean>> attempt(UnaryOperator<Catalogue> change) {
        CatalogueRows before = first.control().catalogue();
        Catalogue current = CatalogueFormat.read(before.rows());
        try {
            return write(
                    before.version(),
                    CatalogueFormat.steps(
                            before.changesTo(CatalogueFormat.rows(change.apply(current))), current.lastNumber()));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(
                    Reply.notApplied(Outcome.Refusal.INVALID, String.valueOf(e.getMessage())));
        }
    }

    private CompletableFuture<Reply<Boolean>> write(long version, List<SortedMap<Bytes, Bytes>> steps) {
        return first.control()
                .changeCatalogue(version, steps.getFirst())
                .thenCompose(reply -> steps.size() > 1 && reply instanceof Reply.Done<Boolean> done && done.value()
                        ? write(version + 1, steps.subList(1, steps.size()))
                        : CompletableFuture.completedFuture(reply));
    }
}
