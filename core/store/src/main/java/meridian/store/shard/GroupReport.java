package meridian.store.shard;

import java.util.List;
import java.util.OptionalLong;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.NodeId;
import meridian.raft.Member;
import meridian.store.Store;
import meridian.store.log.ResultCodec;

/**
 * One replica's view of its group.
 *
 * @param members empty unless it leads, or was asked for them
 * @param size of all versions; empty while a new shard has not counted them
 * @param transactions locks and decisions
 * @param stalled whether it leads, and has failed to finish a transaction for several seconds
 * @param requestsPerSecond that this replica has received
 */
public record GroupReport(
        NodeId node,
        boolean leads,
        long term,
        long committed,
        List<Member> members,
        long revision,
        long compacted,
        long accessRevision,
        List<Store.Alarm> alarms,
        OptionalLong size,
        boolean sealed,
        int transactions,
        boolean stalled,
        long requestsPerSecond) {

    public void write(ByteWriter out) {
        out.text(node.name()).bool(leads).varint(term).varint(committed + 1).list(members, member -> member.write(out));
        ResultCodec.ALARMS
                .write(out.varint(revision).varint(compacted).varint(accessRevision), alarms)
                .list(size.stream().boxed().toList(), out::varint)
                .bool(sealed)
                .varint(transactions)
                .bool(stalled)
                .varint(requestsPerSecond);
    }

    public static GroupReport read(ByteReader in) {
        return new GroupReport(
                new NodeId(in.text()),
                in.bool(),
                in.varint(),
                in.varint() - 1,
                in.list(() -> Member.read(in)),
                in.varint(),
                in.varint(),
                in.varint(),
                ResultCodec.ALARMS.read(in),
                in.list(in::varint).stream().mapToLong(Long::longValue).findFirst(),
                in.bool(),
                in.number(),
                in.bool(),
                in.varint());
    }
}
