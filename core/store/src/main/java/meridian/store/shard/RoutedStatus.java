package meridian.store.shard;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.raft.Member;
import meridian.raft.Position;
import meridian.raft.Replicator;
import meridian.raft.Role;
import meridian.store.Store.Alarm;
import meridian.store.Store.Members;
import meridian.store.Store.StoreStatus;

/** The status of a routed space, from its leaders' reports, which are a few seconds old. */
record RoutedStatus(Router router, Layout.Keyspace space, Caller caller, List<GroupReport> leaders) {
    StoreStatus status() {
        Replicator.Status group = group();
        ToLongFunction<ToLongFunction<GroupReport>> greatest =
                field -> leaders.stream().mapToLong(field).max().orElse(0);
        long size =
                leaders.stream().mapToLong(report -> report.size().orElse(0)).sum();
        return new StoreStatus(
                group,
                new Members(group.members(), List.of()),
                Math.max(1, greatest.applyAsLong(GroupReport::revision)),
                greatest.applyAsLong(GroupReport::compacted),
                greatest.applyAsLong(GroupReport::accessRevision),
                router.system.featureLevel(),
                size,
                size,
                space.quotaBytes(),
                Stream.concat(quotaAlarm().stream(), leaders.stream().flatMap(report -> report.alarms().stream()))
                        .toList());
    }

    /** The leader is that of the first shard that has one. All nodes are members, since clients can use any. */
    Replicator.Status group() {
        List<Member> nodes = router.system.store().as(caller).group().members();
        Optional<GroupReport> leader = leaders.stream().findFirst();
        Position position = leader.map(report -> new Position(report.term(), report.committed()))
                .orElse(new Position(0, 0));
        return new Replicator.Status(
                router.self,
                leader.filter(report -> report.node().equals(router.self)).isPresent() ? Role.LEADER : Role.FOLLOWER,
                leader.map(GroupReport::node),
                position.term(),
                position,
                position.index(),
                nodes,
                Duration.ZERO);
    }

    List<Alarm> quotaAlarm() {
        return router.isFull(space) ? List.of(new Alarm(router.self, Alarm.Kind.NO_SPACE)) : List.of();
    }
}
