package meridian.node;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Environment;
import meridian.base.NodeId;
import meridian.base.Poll;
import meridian.component.DamagedCopies;
import meridian.net.LinkStatus;
import meridian.net.Transport;
import meridian.raft.Member;
import meridian.raft.RaftConfig;
import meridian.raft.Rejoin;
import meridian.server.Refusal;
import meridian.store.ReplicatedStore;
import meridian.store.Reply;

/**
 * Rebuilds a damaged replica of the default space. The node waits until a majority serves without it, sets its log and
 * its state aside, and joins as a new incarnation. The data of its components stays. See decision 77.
 */
final class DefaultSpaceRepair {
    /** This file exists from the decision to rebuild until the replica has caught up. It has the old incarnation. */
    static final String MARKER = "rebuilding";

    private static final String RESOURCE = "space default";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** A node that lists no other members waits this long for any to dial it. */
    private static final Duration ALONE_AFTER = Duration.ofSeconds(3);

    private final DataFolder folder;
    private final Environment ports;
    private final Disk disk;
    private final DamagedCopies copies;
    private final Path marker;

    DefaultSpaceRepair(DataFolder folder, Environment ports, DamagedCopies copies) {
        this.folder = folder;
        this.ports = ports;
        this.disk = ports.disk();
        this.copies = copies;
        this.marker = folder.path().resolve(MARKER);
    }

    /**
     * Waits until the other members have all writes without this one, and then records the decision to rebuild.
     *
     * @throws Refusal if the node seems to be the only member
     */
    void decide(RuntimeException damage, Transport transport, RaftConfig raft) throws InterruptedException {
        copies.found(RESOURCE, String.valueOf(damage.getMessage()), DamagedCopies.WAITING);
        Rejoin.connect(transport, raft, disk);
        long begin = ports.ticker().nanos();
        Poll.indefinitely(POLL_INTERVAL, () -> {
            List<NodeId> peers =
                    transport.links().stream().map(LinkStatus::peer).toList();
            if (peers.isEmpty() && ports.ticker().since(begin).compareTo(ALONE_AFTER) > 0) {
                throw new Refusal(
                        REFUSED,
                        transport.self() + "'s data is damaged: " + damage.getMessage()
                                + ". It will not start from it, and keeps its files, which may be the only copy. If the"
                                + " cluster has other nodes, start them first. Otherwise restore a backup.");
            }
            return Rejoin.othersHaveAllWrites(transport, peers, raft.timeouts().request());
        });
        disk.replace(marker, incarnation().array());
    }

    private Bytes incarnation() {
        return Bytes.utf8(Long.toHexString(folder.identity().incarnation()));
    }

    /** Carries out a recorded decision, also one that a crash has interrupted. The replica must be closed. */
    void setAsideIfDecided() {
        if (disk.exists(marker) && Bytes.wrap(disk.read(marker)).equals(incarnation())) {
            copies.setAside(RESOURCE, List.of(folder.raft(), folder.store(), RaftConfig.commitFile(folder.raft())));
            folder.reincarnate(ports.randomness().nextLong(), disk);
        }
        if (disk.exists(marker) && disk.walk(folder.raft()).isEmpty()) {
            Rejoin.prepare(folder.raft(), disk);
        }
    }

    /**
     * Waits until a rebuilt replica has caught up. A component that started earlier would find none of its resources in
     * the system state, and might delete their files.
     */
    void awaitRebuilt(ReplicatedStore store, Member self) throws InterruptedException {
        if (disk.exists(marker)) {
            Poll.indefinitely(
                    POLL_INTERVAL,
                    () -> store.group().members().stream().anyMatch(self::isSameAs)
                            && store.control().catchUp().join() instanceof Reply.Done<Boolean>);
            disk.delete(marker);
        }
        copies.repaired(RESOURCE);
    }
}
