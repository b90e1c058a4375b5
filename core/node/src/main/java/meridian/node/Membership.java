package meridian.node;

import java.util.List;
import meridian.base.Disk;
import meridian.base.NodeId;
import meridian.raft.Member;

/** A node's own member identity and the initial members of its group. */
record Membership(Member self, List<Member> founders) {
    /** Only an initial member knows its own incarnation; it sends it to the others when it connects. */
    private static final long NOT_KNOWN_YET = 0;

    static Membership of(NodeConfig config, long incarnation, Disk disk) {
        List<ConfiguredMember> configured = config.knownMembers(disk);
        NodeId id = config.node().id();
        ConfiguredMember self = configured.stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .or(config.cluster()::self)
                .orElseGet(() -> alone(config));
        List<ConfiguredMember> founders = configured.isEmpty() ? List.of(self) : configured;
        return new Membership(
                member(self, incarnation),
                founders.stream()
                        .map(founder -> member(founder, founder.id().equals(id) ? incarnation : NOT_KNOWN_YET))
                        .toList());
    }

    private static ConfiguredMember alone(NodeConfig config) {
        return new ConfiguredMember(
                config.node().id(),
                config.peerAddress(),
                config.advertised(config.client()).url(),
                config.metrics().plainOnLoopback().url());
    }

    private static Member member(ConfiguredMember configured, long incarnation) {
        return new Member(
                configured.id(), incarnation, configured.peer(), configured.client(), configured.metrics(), false);
    }
}
