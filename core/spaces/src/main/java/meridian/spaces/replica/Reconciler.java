package meridian.spaces.replica;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.raft.UnstartedMember;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.SystemGroup;
import meridian.spaces.health.SpaceHealth;
import meridian.spaces.placement.VoteChange;
import meridian.store.GroupControl;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.log.FeatureLevel;
import meridian.store.shard.Recovery;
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
    private final GroupContext context;
    private final Recovery recovery;
    private long lastTerm;
    private int pollsLeft = POLLS_BEFORE_HAND_OVER;

    Reconciler(int number, GroupControl group, GroupContext context, Recovery recovery) {
        this.number = number;
        this.group = group;
        this.first = context.first();
        this.context = context;
        this.recovery = recovery;
    }

    /** Takes the next step. The group's leader calls this about once a second, after the previous step has finished. */
    CompletableFuture<?> step(Catalogue catalogue, long term) {
        if (term != lastTerm) {
            lastTerm = term;
            pollsLeft = POLLS_BEFORE_HAND_OVER;
        }
        if (number == 0) {
            return context.then(moveVote(catalogue), _ -> goHome(catalogue.home(), Optional.empty(), catalogue));
        }
        return catalogue
                .group(number)
                .<CompletableFuture<?>>map(entry -> step(entry, catalogue))
                .orElse(NOTHING);
    }

    private CompletableFuture<?> step(Group entry, Catalogue catalogue) {
        boolean sealed = group.machine().shard().sealed();
        if (!sealed && first.control().access().revision() > group.access().revision()) {
            return group.adopt(first.accessTo(catalogue.spaceOf(entry)).get());
        }
        if (!sealed && first.control().featureLevel() > group.featureLevel()) {
            return group.adoptFeatureLevel(first.control().featureLevel());
        }
        // Waiting behind a stalled lock would hold up the shard's other transactions.
        if (!sealed && entry.isRetiring() && !recovery.isStalled()) {
            LOG.info(
                    "Sealing shard {} to {} it into {}",
                    number,
                    entry.children().size() == 1 ? "merge" : "split",
                    entry.children());
            return context.admin().seal(number);
        }
        Store.Members members = members();
        // This comes first, since the steps below find members by their addresses.
        for (Member member : members.started()) {
            for (Member node : first.members()) {
                if (node.node().equals(member.node())
                        && !member.equals(member.at(node))
                        && first.control().featureLevel() >= FeatureLevel.UPKEEP) {
                    return group.move(member, node);
                }
            }
        }
        Set<NodeId> draining = first.draining().get();
        for (Member node : first.members()) {
            if (isWanted(node.node(), catalogue) && !members.has(node.peer()) && !draining.contains(node.node())) {
                return group.store().addMember(new UnstartedMember(node.peer(), true));
            }
        }
        Optional<Address> gone = unwanted(catalogue).findFirst();
        return context.then(
                moveVote(catalogue),
                _ -> gone.isPresent()
                        ? remove(gone.get(), catalogue)
                        : goHome(entry.home(), entry.nodes().leader(), catalogue));
    }

    private Store.Members members() {
        return new Store.Members(
                group.store().group().members(), group.machine().unstarted());
    }

    private boolean isWanted(NodeId node, Catalogue catalogue) {
        return catalogue
                .group(number)
                .map(entry -> catalogue.spaceOf(entry).isEverywhere()
                        || entry.voters().contains(node))
                .orElse(true);
    }

    /** Returns the members to remove: former nodes of the cluster, and replicas that are not wanted and no longer vote. */
    private Stream<Address> unwanted(Catalogue catalogue) {
        Store.Members members = members();
        Set<NodeId> voting = Member.voters(members.started());
        List<Member> kept = first.members().stream()
                .filter(each -> voting.contains(each.node()) || isWanted(each.node(), catalogue))
                .toList();
        // A member whose node has just moved still has its old address here.
        Set<Address> used = Stream.concat(
                        kept.stream(),
                        members.started().stream()
                                .filter(member -> first.control().featureLevel() >= FeatureLevel.UPKEEP
                                        && kept.stream()
                                                .anyMatch(each -> each.node().equals(member.node()))))
                .map(Member::peer)
                .collect(Collectors.toSet());
        return Stream.concat(
                        members.started().stream().map(Member::peer),
                        members.unstarted().stream().map(UnstartedMember::peer))
                .filter(peer -> !used.contains(peer));
    }

    private boolean isNode(Address peer) {
        return first.members().stream().anyMatch(each -> each.peer().equals(peer));
    }

    /**
     * Takes a step towards the wanted voters. It first reads the current catalogue, since leaders with different ones would undo each
     * other's steps.
     */
    private CompletableFuture<?> moveVote(Catalogue catalogue) {
        Set<NodeId> wanted = wanted(catalogue);
        if (wanted.isEmpty()
                || wanted.equals(Member.voters(group.store().group().members()))) {
            return NOTHING;
        }
        return context.then(
                first.control().catchUp(),
                reply -> reply instanceof Reply.Done<Boolean> ? survey(first.catalogue(), this::moveVote) : NOTHING);
    }

    private Set<NodeId> wanted(Catalogue catalogue) {
        return number == 0 ? first.wantedVoters(context.reports().peers()::alive) : catalogue.votersOf(number);
    }

    /** A member that the operator has promoted is first recorded as added with a vote, so that it can get its vote back. */
    private CompletableFuture<?> demote(NodeId node) {
        return first.members().stream()
                .filter(member -> number == 0 && member.node().equals(node) && first.wasAddedAsLearner(member))
                .findFirst()
                .map(member -> group.store().addMember(new UnstartedMember(member.peer(), false)))
                .orElseGet(() -> group.demote(node));
    }

    private CompletableFuture<?> moveVote(SpaceHealth survey, Replicator.Status status) {
        Set<NodeId> wanted = wanted(survey.catalogue());
        Set<NodeId> ready = status.members().stream()
                .filter(each -> survey.isReady(number, each, status.committed()))
                .map(Member::node)
                .collect(Collectors.toSet());
        return VoteChange.next(Member.voters(status.members()), wanted, ready, status.self())
                .<CompletableFuture<?>>map(change -> switch (change) {
                    case VoteChange.Promote(NodeId node) -> {
                        LOG.info("Promoting {} in group {}", node, number);
                        yield group.store().promoteMember(node);
                    }
                    case VoteChange.Demote(NodeId node)
                    when node.equals(status.self()) -> handOver(survey, status, each -> wanted.contains(each.node()));
                    case VoteChange.Demote(NodeId node) -> {
                        LOG.info("Demoting {} in group {}", node, number);
                        yield demote(node);
                    }
                })
                .orElse(NOTHING);
    }

    /**
     * Removes a member if the current catalogue confirms that it is unwanted. The leader hands over instead of removing itself, which
     * would stall its writers.
     */
    private CompletableFuture<?> remove(Address peer, Catalogue catalogue) {
        if (peer.equals(first.raft().self().peer())) {
            return survey(catalogue, (survey, status) -> handOver(survey, status, each -> isNode(each.peer())));
        }
        return context.then(
                first.control().catchUp(),
                reply -> reply instanceof Reply.Done<Boolean>
                                && unwanted(first.catalogue()).anyMatch(peer::equals)
                        ? group.store().removeMember(peer)
                        : NOTHING);
    }

    private CompletableFuture<?> goHome(String home, Optional<NodeId> preferred, Catalogue catalogue) {
        boolean atHome = home.isEmpty() || catalogue.region(first.self()).equals(home);
        if (atHome && preferred.orElse(first.self()).equals(first.self())) {
            return NOTHING;
        }
        return survey(catalogue, (survey, status) -> {
            Predicate<Member> eligible = each -> catalogue.region(each.node()).equals(home)
                    && (number == 0 || catalogue.votersOf(number).contains(each.node()));
            Optional<Member> target = successor(
                            survey, status, eligible.and(each -> preferred.equals(Optional.of(each.node()))))
                    .or(() -> atHome ? Optional.empty() : successor(survey, status, eligible));
            pollsLeft = Math.max(pollsLeft - 1, target.isPresent() ? 0 : POLLS_BEFORE_HAND_OVER);
            return pollsLeft == 0 ? handOver(target.orElseThrow()) : NOTHING;
        });
    }

    private Optional<Member> successor(SpaceHealth survey, Replicator.Status status, Predicate<Member> wanted) {
        return status.members().stream()
                .filter(each -> !each.learner()
                        && wanted.test(each)
                        && survey.isReady(number, each, status.committed())
                        && survey.reachesMajority(each, status))
                .findFirst();
    }

    private CompletableFuture<?> handOver(SpaceHealth survey, Replicator.Status status, Predicate<Member> wanted) {
        return successor(survey, status, wanted)
                .<CompletableFuture<?>>map(this::handOver)
                .orElse(NOTHING);
    }

    private CompletableFuture<?> handOver(Member target) {
        LOG.info("handing the leadership of group {} to {}", number, target.node());
        pollsLeft = POLLS_AFTER_HAND_OVER;
        return group.store().transferLeadership(target.node());
    }

    private CompletableFuture<?> survey(
            Catalogue catalogue, BiFunction<SpaceHealth, Replicator.Status, CompletableFuture<?>> next) {
        Replicator.Status before = group.store().group();
        return context.then(
                context.census().take(number, before.members()),
                received -> next.apply(new SpaceHealth(catalogue, received), before));
    }
}
