package meridian.spaces;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.raft.UnstartedMember;
import meridian.store.GroupControl;
import meridian.store.Reply;
import meridian.store.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles a group with the catalogue, on its leader. One idempotent step at a time: the next leader continues from
 * the current state.
 */
final class Reconciler {
    private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);
    private static final CompletableFuture<?> NOTHING = CompletableFuture.completedFuture(true);

    /**
     * A leadership transfer pauses writes. So its target must be healthy for several polls, and a failed transfer is
     * not retried immediately.
     */
    private static final int POLLS_BEFORE_HAND_OVER = 3;

    private static final int POLLS_AFTER_HAND_OVER = 10;

    private final int number;
    private final GroupControl group;
    private final SystemGroup first;
    private final ProgressPoller census;
    private long lastTerm;
    private int pollsLeft = POLLS_BEFORE_HAND_OVER;

    Reconciler(int number, GroupControl group, SystemGroup first, ProgressPoller census) {
        this.number = number;
        this.group = group;
        this.first = first;
        this.census = census;
    }

    /** Called on the group's leader about once a second, after the previous step has finished. */
    CompletableFuture<?> step(Catalogue catalogue, long term) {
        if (term != lastTerm) {
            lastTerm = term;
            pollsLeft = POLLS_BEFORE_HAND_OVER;
        }
        if (number == 0) {
            return goHome(catalogue.home(), catalogue);
        }
        return catalogue
                .space(number)
                .<CompletableFuture<?>>map(space -> step(space, catalogue))
                .orElse(NOTHING);
    }

    private CompletableFuture<?> step(Space space, Catalogue catalogue) {
        if (first.control().access().revision() > group.access().revision()) {
            return group.adopt(first.control().access().forKeysOf(space.permissionKind()));
        }
        if (first.control().featureLevel() > group.featureLevel()) {
            return group.adoptFeatureLevel(first.control().featureLevel());
        }
        Store.Members members = group.store().status().members();
        Set<NodeId> draining = first.draining().get();
        for (Member node : first.members()) {
            if (!members.has(node.peer()) && !draining.contains(node.node())) {
                return group.store().addMember(new UnstartedMember(node.peer(), true));
            }
        }
        List<Member> staying = members.started().stream()
                .filter(each -> isNode(each.peer()) && !draining.contains(each.node()))
                .toList();
        Optional<Address> gone = Stream.concat(
                        members.started().stream().map(Member::peer),
                        members.unstarted().stream().map(UnstartedMember::peer))
                .filter(peer -> !isNode(peer))
                .findFirst()
                .or(() -> required(members.started(), staying));
        return then(
                promote(space, catalogue, staying),
                _ -> gone.isPresent() ? remove(gone.get(), catalogue) : goHome(space.home(), catalogue));
    }

    /** A draining voter without which the others would have no majority. It leaves the group while it still runs. */
    private static Optional<Address> required(List<Member> members, List<Member> staying) {
        List<Member> voters = members.stream().filter(each -> !each.learner()).toList();
        long others = voters.stream().filter(staying::contains).count();
        return others == 0 || others > voters.size() / 2
                ? Optional.empty()
                : voters.stream()
                        .filter(each -> !staying.contains(each))
                        .map(Member::peer)
                        .findFirst();
    }

    private boolean stays(Address peer) {
        return first.members().stream()
                .anyMatch(each ->
                        each.peer().equals(peer) && !first.draining().get().contains(each.node()));
    }

    private boolean isNode(Address peer) {
        return first.members().stream().anyMatch(each -> each.peer().equals(peer));
    }

    /** Only if all future voters are ready: a partial promotion could be worse than none. */
    private CompletableFuture<?> promote(Space space, Catalogue catalogue, List<Member> staying) {
        List<Site> voting = catalogue.sitesOf(
                staying.stream().filter(each -> !each.learner()).toList());
        List<Site> wanted = new VoterPlacement(space.home(), space.survival())
                .voters(Stream.concat(voting.stream(), catalogue.sitesOf(staying).stream())
                        .distinct()
                        .toList());
        List<Member> missing = wanted.stream()
                .flatMap(site -> staying.stream()
                        .filter(each -> each.learner() && each.node().equals(site.node())))
                .toList();
        if (missing.isEmpty()
                || staying.stream().filter(each -> !each.learner()).count() >= wanted.size()) {
            return NOTHING;
        }
        return survey(
                catalogue,
                (survey, status) -> missing.stream().allMatch(each -> survey.isReady(number, each, status))
                        ? group.store().promoteMember(missing.getFirst().node())
                        : NOTHING);
    }

    /** Never the leader: Ratis would stall its writers. And only based on the system group's current state. */
    private CompletableFuture<?> remove(Address peer, Catalogue catalogue) {
        if (peer.equals(first.raft().self().peer())) {
            return survey(
                    catalogue,
                    (survey, status) -> successor(survey, status, each -> stays(each.peer()))
                            .<CompletableFuture<?>>map(this::handOver)
                            .orElse(NOTHING));
        }
        return then(
                first.control().catchUp(),
                reply -> reply instanceof Reply.Done<Boolean> && !stays(peer)
                        ? group.store().removeMember(peer)
                        : NOTHING);
    }

    private CompletableFuture<?> goHome(String home, Catalogue catalogue) {
        if (home.isEmpty() || catalogue.region(first.raft().self().node()).equals(home)) {
            return NOTHING;
        }
        return survey(catalogue, (survey, status) -> {
            Optional<Member> target = successor(
                    survey, status, each -> catalogue.region(each.node()).equals(home));
            pollsLeft = Math.max(pollsLeft - 1, target.isPresent() ? 0 : POLLS_BEFORE_HAND_OVER);
            return pollsLeft == 0 ? handOver(target.orElseThrow()) : NOTHING;
        });
    }

    private Optional<Member> successor(SpaceHealth survey, Replicator.Status status, Predicate<Member> wanted) {
        return status.members().stream()
                .filter(each -> !each.learner()
                        && wanted.test(each)
                        && survey.isReady(number, each, status)
                        && survey.reachesMajority(each, status))
                .findFirst();
    }

    private CompletableFuture<?> handOver(Member target) {
        LOG.info("handing the leadership of group {} to {}", number, target.node());
        pollsLeft = POLLS_AFTER_HAND_OVER;
        return group.store().transferLeadership(target.node());
    }

    private CompletableFuture<?> survey(
            Catalogue catalogue, BiFunction<SpaceHealth, Replicator.Status, CompletableFuture<?>> next) {
        Replicator.Status before = group.store().group();
        return then(census.take(), received -> next.apply(new SpaceHealth(catalogue, received), before));
    }

    /** Not on the event loop that delivers the response: Ratis may block its caller. */
    private static <T> CompletableFuture<?> then(
            CompletableFuture<T> requested, Function<T, CompletableFuture<?>> next) {
        return requested.thenComposeAsync(
                response -> next.apply(response).thenApply(_ -> true), Thread::startVirtualThread);
    }
}
