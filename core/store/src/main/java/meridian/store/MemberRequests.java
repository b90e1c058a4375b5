package meridian.store;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.base.Outcome.Refusal;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.raft.Replicator.MemberChange;
import meridian.raft.UnstartedMember;
import meridian.store.Store.Members;
import meridian.store.apply.StateCounters;
import meridian.store.log.ResultCodec;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;

/** Membership changes: started members are recorded in the log, unstarted ones in the state. */
record MemberRequests(Replicator replicator, Submitter submitter) {
    CompletableFuture<Reply<Members>> add(UnstartedMember member) {
        return submit(new StoreCommand.AddMember(member))
                .thenApply(outcome -> outcome instanceof Reply.Done<Members>(Members members, Reply.Header _)
                                && !members.has(member.peer())
                        ? Reply.notApplied(
                                Refusal.INVALID,
                                "a group is limited to " + StateCounters.PLACES_MAX
                                        + " members that were added: remove those that never started")
                        : outcome);
    }

    /** Removes its reservation first, so that it cannot rejoin by itself. */
    CompletableFuture<Reply<Members>> remove(Address peer) {
        return forget(peer).thenCompose(outcome -> {
            Optional<NodeId> started = replicator.status().members().stream()
                    .filter(member -> member.peer().equals(peer))
                    .map(Member::node)
                    .findFirst();
            return outcome instanceof Reply.Done<Members>(Members left, Reply.Header _) && started.isPresent()
                    ? change(new MemberChange.Remove(started.get()), left.unstarted())
                    : CompletableFuture.completedFuture(outcome);
        });
    }

    /** Changes a member's addresses, and then moves its reservation, so that it can still rejoin after losing its data. */
    CompletableFuture<Reply<Members>> update(Address before, Member moved, List<UnstartedMember> added) {
        Optional<UnstartedMember> reservation =
                added.stream().filter(each -> each.peer().equals(before)).findFirst();
        return change(new MemberChange.Update(moved), added).thenCompose(outcome -> {
            if (!(outcome instanceof Reply.Done<Members>) || reservation.isEmpty() || before.equals(moved.peer())) {
                return CompletableFuture.completedFuture(outcome);
            }
            return forget(before)
                    .thenCompose(_ -> add(
                            new UnstartedMember(moved.peer(), reservation.get().learner())));
        });
    }

    CompletableFuture<Reply<Members>> forget(Address peer) {
        return submit(new StoreCommand.ForgetMember(peer));
    }

    CompletableFuture<Reply<Members>> change(MemberChange change, List<UnstartedMember> unstarted) {
        return replicator
                .change(change)
                .thenApply(outcome ->
                        Reply.of(outcome.map(members -> new Members(members, unstarted)), Reply.Header.NONE));
    }

    private CompletableFuture<Reply<Members>> submit(StoreCommand command) {
        return submitter
                .submit(StoreCodec.encode(command), ResultCodec.UNSTARTED)
                .thenApply(reply ->
                        reply.map(unstarted -> new Members(replicator.status().members(), unstarted)));
    }
}
