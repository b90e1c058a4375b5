package meridian.spaces;

import static meridian.component.api.Declaration.require;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.paxos.AcceptorId;
import meridian.paxos.Configuration;
import meridian.protocol.CreateSpaceRequest;
import meridian.raft.Member;
import meridian.store.Reply;
import meridian.store.SystemKeys;

/** Validates requests against the latest catalogue, and writes the next one by compare-and-set. */
record CatalogueChanges(SystemGroup first, SpacesConfig config) {
    private static final int ATTEMPTS_MAX = 10;
    private static final int GROUPS_MAX = 512;

    /** The catalogue has each twice, and a change carries two catalogues. */
    private static final int SPLIT_KEY_BYTES_MAX = 512;

    CompletableFuture<Reply<Boolean>> announce(Site site) {
        return change(catalogue -> catalogue.with(site, first.members()), ATTEMPTS_MAX);
    }

    CompletableFuture<Reply<Boolean>> create(CreateSpaceRequest request, Map<NodeId, NodeState> received) {
        return change(
                catalogue -> {
                    Space space = withReadLeases(
                            space(request, new SpaceHealth(catalogue, received)), request.getReadLeases());
                    if (!space.isEverywhere()) {
                        Catalogue next = catalogue.with(space);
                        for (KeyRange range : ranges(request)) {
                            next = next.with(newGroup(
                                    next.lastNumber() + 1,
                                    space,
                                    range,
                                    space.home(),
                                    new SpaceHealth(next, received)));
                        }
                        // A component must be able to start.
                        overLimit(next, 0, space.isInternal() ? List.of() : first.nodes())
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
        require(request.getSplitKeysCount() < GROUPS_MAX, "a cluster has at most " + GROUPS_MAX + " groups");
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
        return new Group(number, space.number(), range, home, 0, members(voters(space.placement(home), survey)));
    }

    private List<Member> members(Collection<NodeId> voters) {
        return first.members().stream()
                .filter(each -> voters.contains(each.node()))
                .map(Member::withVote)
                .toList();
    }

    private Optional<String> overLimit(Catalogue catalogue, int more, Collection<NodeId> nodes) {
        return catalogue.groups().size() + more > GROUPS_MAX
                ? Optional.of("a cluster has at most " + GROUPS_MAX + " groups")
                : nodes.stream()
                        .filter(node -> catalogue.replicasOn(node) + more > config.replicasMax())
                        .findFirst()
                        .map(node ->
                                node + " would exceed spaces.replicas-max (" + config.replicasMax() + "): add nodes");
    }

    CompletableFuture<Reply<Boolean>> split(String name, Bytes key, Map<NodeId, NodeState> received) {
        return change(
                catalogue -> {
                    Group parent = shardOf(name, key, catalogue);
                    checkSplitKey(key);
                    require(!parent.range().start().equals(key), "a shard already starts at this key");
                    splitObstacle(parent, new SpaceHealth(catalogue, received))
                            .ifPresent(reason -> require(false, reason));
                    return catalogue.splitting(parent, key, members(parent.voters()));
                },
                ATTEMPTS_MAX);
    }

    Optional<String> splitObstacle(Group shard, SpaceHealth survey) {
        if (!survey.catalogue().isSettled(shard)) {
            return Optional.of("shard " + shard.number() + " is still starting, splitting or moving");
        }
        return shard.voters().stream()
                .filter(node -> survey.progress(shard.number(), node).isEmpty())
                .findFirst()
                .map(node -> "the replica of shard " + shard.number() + " on " + node + " is not ready")
                .or(() -> overLimit(survey.catalogue(), 1, shard.voters()));
    }

    private static Group shardOf(String name, Bytes key, Catalogue catalogue) {
        require(
                !name.equals(Spaces.DEFAULT)
                        && find(name, catalogue).replication().sharded(),
                "space " + name + " is not sharded");
        return catalogue.groupsOf(find(name, catalogue)).stream()
                .filter(group -> !group.isSplitting() && group.range().contains(key))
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

    private Space space(CreateSpaceRequest request, SpaceHealth survey) {
        Catalogue catalogue = survey.catalogue();
        check(request, catalogue);
        String home = request.getHome().isEmpty()
                ? catalogue.region(first.raft().self().node())
                : request.getHome();
        Survival goal = Survival.parse(request.getSurvive());
        VoterPlacement placement =
                new VoterPlacement(home, goal == Survival.NODE && request.getCopies() == 1 ? Survival.NONE : goal);
        Replication replication = replication(request, placement.survival());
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
    CompletableFuture<Reply<Boolean>> restore(Catalogue backup, Map<NodeId, NodeState> received) {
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
                                    group.number(), space, group.range(), region, new SpaceHealth(next, received)));
                        }
                    }
                    return next;
                },
                ATTEMPTS_MAX);
    }

    /** Places a space from a backup in this cluster. If its regions or zones are missing, it uses the available ones. */
    private Space restored(Space old, List<Site> sites, SpaceHealth survey) {
        String home = sites.stream().anyMatch(each -> each.region().equals(old.home()))
                ? old.home()
                : sites.getFirst().region();
        Survival survival =
                new VoterPlacement(home, old.survival()).lack(sites).isEmpty() ? old.survival() : Survival.NODE;
        List<NodeId> voters = voters(new VoterPlacement(home, survival), survey);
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
                                VoterPlacement.DOMAINS, old.replication().sharded(), false, old.hasReadLeases()));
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
    CompletableFuture<Reply<Boolean>> advance(int number, Configuration next) {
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
        Map<NodeId, Long> replicas = new HashMap<>();
        Map<String, Double> distances = survey.roundTripMillis(placement.home());
        List<Site> sites = first.stayingSites(survey.catalogue()).stream()
                .filter(site -> survey.received().containsKey(site.node()))
                .sorted(Comparator.<Site>comparingDouble(
                                site -> distances.getOrDefault(site.region(), Double.MAX_VALUE))
                        .thenComparingLong(
                                site -> replicas.computeIfAbsent(site.node(), survey.catalogue()::replicasOn))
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

    CompletableFuture<Reply<Boolean>> delete(String name) {
        return change(catalogue -> catalogue.deleting(find(name, catalogue), first.nodes()), ATTEMPTS_MAX);
    }

    /** Confirms that this node has deleted its replicas of these groups, if a deletion is waiting for that. */
    CompletableFuture<?> release(Set<Integer> deleted) {
        Set<Integer> numbers = Set.copyOf(deleted);
        UnaryOperator<Catalogue> release =
                catalogue -> catalogue.releasing(first.raft().self().node(), numbers, first.nodes());
        Catalogue known = first.catalogue();
        return release.apply(known).equals(known)
                ? CompletableFuture.completedFuture(true)
                : change(release, ATTEMPTS_MAX);
    }

    /** Replaces the catalogue, unless it has changed meanwhile. */
    CompletableFuture<Reply<Boolean>> replace(Catalogue expected, Catalogue next) {
        return change(
                catalogue -> {
                    require(catalogue.equals(expected), "the catalogue has changed");
                    return next;
                },
                1);
    }

    CompletableFuture<Reply<Boolean>> setHome(String name, Bytes key, String region, Map<NodeId, NodeState> received) {
        return change(
                catalogue -> move(shardOf(name, key, catalogue), region, new SpaceHealth(catalogue, received)),
                ATTEMPTS_MAX);
    }

    private Catalogue move(Group group, String region, SpaceHealth survey) {
        Catalogue catalogue = survey.catalogue();
        Space space = catalogue.spaceOf(group);
        // With a voter there the leader can move, even while another region is down.
        if (space.survival() != Survival.REGION
                || group.voters().stream().map(catalogue::region).noneMatch(region::equals)) {
            var _ = voters(space.placement(region), survey);
        }
        return space.isEverywhere()
                ? catalogue.withVoters(group.number(), Set.of())
                : catalogue.with(group.withHome(region));
    }

    /** Changes a space's home region. All voting members vote in the default space, so only its leader moves. */
    CompletableFuture<Reply<Boolean>> setHome(String name, String region, Map<NodeId, NodeState> received) {
        return change(
                catalogue -> {
                    if (name.equals(Spaces.DEFAULT)) {
                        require(
                                region.isEmpty()
                                        || first.members().stream()
                                                .anyMatch(each -> !each.learner()
                                                        && catalogue
                                                                .region(each.node())
                                                                .equals(region)),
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

    CompletableFuture<Reply<Boolean>> setReadLeases(String name, boolean enabled) {
        return change(
                catalogue -> {
                    require(
                            !name.equals(Spaces.DEFAULT),
                            "the default space has no read leases: create a space for these keys");
                    return catalogue.with(withReadLeases(find(name, catalogue), enabled));
                },
                ATTEMPTS_MAX);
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
        Bytes before = first.control().catalogue();
        try {
            return first.control()
                    .changeCatalogue(
                            before, change.apply(Catalogue.decode(before)).encode());
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(
                    Reply.notApplied(Outcome.Refusal.INVALID, String.valueOf(e.getMessage())));
        }
    }
}
