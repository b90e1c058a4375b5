package meridian.raft;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.base.NodeId;
import meridian.net.LinkStatus;
import meridian.net.Transport;

/** Makes the transport forget former members, which it would otherwise dial for ever and report as unreachable. Confined to one thread. */
final class FormerMembers {
    /** A joining node is no member yet, and needs time to connect. */
    private static final int CHECKS_ABSENT_MAX = 5;

    private final Transport transport;
    private final Map<NodeId, Integer> checksAbsent = new HashMap<>();

    FormerMembers(Transport transport) {
        this.transport = transport;
    }

    void check(List<Member> members) {
        List<LinkStatus> links = transport.links();
        Set<NodeId> absent = links.stream()
                .filter(link -> !link.connected())
                .map(LinkStatus::peer)
                .filter(peer -> members.stream().map(Member::node).noneMatch(peer::equals))
                .collect(Collectors.toSet());
        checksAbsent.keySet().retainAll(absent);
        for (NodeId peer : absent) {
            if (checksAbsent.merge(peer, 1, Integer::sum) >= CHECKS_ABSENT_MAX) {
                transport.forget(peer);
            }
        }
        // A removal can be rolled back, and a node can join just as it is forgotten.
        members.stream()
                .filter(member -> !member.node().equals(transport.self()))
                .filter(member -> links.stream().map(LinkStatus::peer).noneMatch(member.node()::equals))
                .forEach(member -> transport.meet(member.node(), member.peer()));
    }
}
