package meridian.spaces;

import java.util.List;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.NodeId;
import meridian.paxos.Configuration;
import meridian.paxos.PaxosCodec;
import meridian.raft.Member;

/**
 * A keyspace's catalogue entry.
 *
 * @param number of its group; never reused
 * @param port 0 for none
 * @param quotaBytes 0 for the default space's quota
 * @param accessRevision of users and roles at its creation. A replica behind this revision would admit any client
 * @param paxos its acceptors; empty for a Raft group
 */
record Space(
        int number,
        String name,
        String home,
        Survival survival,
        int port,
        long quotaBytes,
        long accessRevision,
        List<Member> founders,
        Optional<Configuration> paxos) {
    static final String KIND_PREFIX = "space:";

    /** The resource kind under which roles grant its keys. */
    String permissionKind() {
        return KIND_PREFIX + name;
    }

    Space withHome(String region) {
        return new Space(number, name, region, survival, port, quotaBytes, accessRevision, founders, paxos);
    }

    Space with(Configuration acceptors) {
        return new Space(
                number, name, home, survival, port, quotaBytes, accessRevision, founders, Optional.of(acceptors));
    }

    void write(ByteWriter out) {
        out.varint(number)
                .text(name)
                .text(home)
                .text(survival.word())
                .varint(port)
                .varint(quotaBytes)
                .varint(accessRevision)
                .varint(founders.size());
        founders.forEach(each -> out.text(each.node().name())
                .u64(each.incarnation())
                .text(each.peer().toString())
                .text(each.client())
                .text(each.metrics())
                .bool(each.learner()));
        out.list(paxos.stream().toList(), each -> PaxosCodec.write(out, each));
    }

    static Space read(ByteReader in) {
        return new Space(
                in.number(),
                in.text(),
                in.text(),
                Survival.parse(in.text()),
                in.number(),
                in.varint(),
                in.varint(),
                in.list(() -> new Member(
                        new NodeId(in.text()), in.u64(), Address.parse(in.text()), in.text(), in.text(), in.bool())),
                in.list(() -> PaxosCodec.configuration(in)).stream().findFirst());
    }
}
