package meridian.spaces.health;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.NodeId;
import meridian.paxos.Proposer;
import meridian.raft.Member;
import meridian.store.shard.GroupReport;

/**
 * A node's progress report.
 *
 * @param groups the groups that it serves, by number
 * @param roundTrips to its connected peers
 * @param backup identifies the backup that the node was restored from; 0 for none
 */
public record NodeState(Map<Integer, Progress> groups, Map<NodeId, Duration> roundTrips, long backup, DiskUsage disk) {
    /** A replica that is further behind does not count. */
    private static final long BEHIND_MAX = 1000;

    /** @param report only of a group that not all nodes have */
    public record Progress(long incarnation, long applied, Proposer.Counts proposer, Optional<GroupReport> report) {
        public Progress(long incarnation, long applied, Proposer.Counts proposer) {
            this(incarnation, applied, proposer, Optional.empty());
        }
    }

    /** Whether this is that member, and it has nearly all committed entries. */
    boolean isReady(int group, Member member, long committed) {
        Progress progress = groups.get(group);
        return progress != null
                && progress.incarnation == member.incarnation()
                && progress.applied >= Math.max(0, committed - BEHIND_MAX);
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(1 << 8)
                .u64(backup)
                .varint(disk.totalBytes())
                .varint(disk.freePercent())
                .varint(groups.size());
        groups.forEach((number, each) -> out.varint(number)
                .u64(each.incarnation)
                .u64(each.applied)
                .varint(each.proposer.proposals())
                .varint(each.proposer.rounds())
                .varint(each.proposer.conflicts())
                .varint(each.proposer.failures()));
        out.varint(roundTrips.size());
        roundTrips.forEach((node, time) -> out.text(node.name()).varint(time.toNanos()));
        groups.forEach((number, each) -> each.report.ifPresent(report -> report.write(out.varint(number))));
        return out.toArray();
    }

    public static NodeState decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        NodeState state =
                new NodeState(new HashMap<>(), new HashMap<>(), in.u64(), new DiskUsage(in.varint(), in.number()));
        for (int left = in.count(); left > 0; left--) {
            state.groups.put(
                    in.number(),
                    new Progress(
                            in.u64(),
                            in.u64(),
                            new Proposer.Counts(in.varint(), in.varint(), in.varint(), in.varint())));
        }
        for (int left = in.count(); left > 0; left--) {
            state.roundTrips.put(new NodeId(in.text()), Duration.ofNanos(in.varint()));
        }
        while (in.hasMore()) {
            state.groups.computeIfPresent(
                    in.number(),
                    (_, each) -> new Progress(
                            each.incarnation, each.applied, each.proposer, Optional.of(GroupReport.read(in))));
        }
        return state;
    }
}
