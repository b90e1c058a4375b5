package meridian.spaces.repair;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import meridian.base.Poll;
import meridian.component.DamagedCopies;
import meridian.component.NodeContext;
import meridian.net.GroupTransport;
import meridian.paxos.AcceptorId;
import meridian.paxos.Configuration;
import meridian.raft.Member;
import meridian.raft.Rejoin;
import meridian.raft.Replicator;
import meridian.raft.log.DamagedLog;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Space;
import meridian.spaces.catalogue.SystemGroup;
import meridian.spaces.health.NodeState;
import meridian.spaces.paxos.AcceptorThread;
import meridian.spaces.replica.OpenSpace;
import meridian.spaces.replica.SpaceFolder;
import meridian.store.rocks.DamagedData;

/**
 * Rebuilds a replica or an acceptor whose files are damaged. It stays closed until a majority serves without it. Then
 * its folder is set aside, and it joins as a new incarnation. The node's other groups are not affected.
 * See decision 77.
 */
public final class ReplicaRepair {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final int number;
    private final String resource;
    private final SystemGroup first;
    private final NodeContext node;
    private final DamagedCopies copies;

    public interface Opener {
        OpenSpace open() throws InterruptedException;
    }

    public ReplicaRepair(int number, SystemGroup first, NodeContext node) {
        this.number = number;
        // The status needs no login, so it does not show the space's name.
        this.resource = "group " + number;
        this.first = first;
        this.node = node;
        this.copies = node.services().use(DamagedCopies.class);
    }

    /**
     * Opens the replica, and first repairs it if that is necessary. That may block until the thread is interrupted.
     *
     * @param onWait is called before it waits for other nodes
     */
    public OpenSpace open(Opener opener, Runnable onWait) throws InterruptedException {
        try {
            return opener.open();
        } catch (DamagedData | DamagedLog e) {
            copies.found(resource, String.valueOf(e.getMessage()), DamagedCopies.WAITING);
            onWait.run();
            Poll.indefinitely(POLL_INTERVAL, this::othersHaveAllWrites);
            SpaceFolder.markBegun(first, node, number);
            copies.setAside(resource, List.of(SpaceFolder.of(node, number)));
            return opener.open();
        } catch (Replicator.WritesLost e) {
            copies.found(
                    resource,
                    String.valueOf(e.getMessage()),
                    "To accept the loss, stop the node and move spaces/" + number + " out of its data folder.");
            onWait.run();
            // The replica stays closed until the node stops, or the group is deleted.
            new CountDownLatch(1).await();
            throw e;
        }
    }

    private boolean othersHaveAllWrites() {
        GroupTransport links = new GroupTransport(node.links(), number);
        Duration timeout = first.raft().timeouts().request();
        Optional<Configuration> paxos = acceptors(first.catalogue());
        if (paxos.isEmpty()) {
            return Rejoin.othersHaveAllWrites(links, first.nodes(), timeout);
        }
        // Any majority of the acceptors includes one that has each chosen value.
        Configuration all = paxos.get();
        List<AcceptorId> serving = all.all().stream()
                .filter(each ->
                        !each.node().equals(first.self()) && AcceptorThread.serves(links, all.epoch(), each, timeout))
                .toList();
        return (all.isJoint() ? all.aborted() : all).spare(serving::contains) >= 0;
    }

    private Optional<Configuration> acceptors(Catalogue catalogue) {
        return catalogue.space(number).flatMap(Space::paxos);
    }

    /** Ends the report of a repair once the new incarnation has taken the place of the old one. */
    public void check(OpenSpace replica, Catalogue catalogue) {
        if (copies.awaitsRepair(resource) && isComplete(replica, catalogue)) {
            copies.repaired(resource);
        }
    }

    private boolean isComplete(OpenSpace replica, Catalogue catalogue) {
        NodeState.Progress own = replica.progress();
        Optional<Configuration> paxos = acceptors(catalogue);
        if (paxos.isPresent()) {
            return paxos.get().all().stream()
                    .noneMatch(each -> each.node().equals(first.self()) && each.incarnation() != own.incarnation());
        }
        return own.applied() >= 0
                && replica.controller().members().stream()
                        .filter(each -> each.node().equals(first.self()))
                        .map(Member::incarnation)
                        .toList()
                        .equals(List.of(own.incarnation()));
    }

    /** A replica that is deleted must leave no copy of its keys. */
    public void forget() {
        copies.forget(resource);
    }
}
