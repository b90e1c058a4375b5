package meridian.spaces;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import meridian.access.Access;
import meridian.access.AccessConfig;
import meridian.base.Memo;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.raft.Member;
import meridian.raft.RaftConfig;
import meridian.store.GroupControl;
import meridian.store.StoreConfig;

/**
 * The group that all nodes belong to, which holds the default space and the catalogue. Other groups inherit its
 * settings.
 *
 * @param lost the members that a majority has not reached for {@code spaces.replace-after}
 */
record SystemGroup(
        GroupControl control,
        RaftConfig raft,
        StoreConfig store,
        AccessConfig access,
        Supplier<Set<NodeId>> draining,
        Supplier<Set<NodeId>> lost,
        Supplier<Catalogue> decoded) {
    SystemGroup(
            GroupControl control,
            RaftConfig raft,
            StoreConfig store,
            AccessConfig access,
            Supplier<Set<NodeId>> draining,
            Supplier<Set<NodeId>> lost) {
        this(control, raft, store, access, draining, lost, new Memo<>(control::catalogue, Catalogue::decode));
    }

    Catalogue catalogue() {
        return decoded.get();
    }

    NodeId self() {
        return raft.self().node();
    }

    /** Users and roles for the keys of a space. */
    Supplier<Access> accessTo(Space space) {
        return new Memo<>(control::access, all -> all.forKeysOf(space.permissionKind()));
    }

    List<Member> members() {
        return control.store().group().members();
    }

    List<NodeId> nodes() {
        return members().stream().map(Member::node).distinct().toList();
    }

    /** The sites of the members that may get replicas. */
    List<Site> stayingSites(Catalogue catalogue) {
        Set<NodeId> leaving = draining.get();
        return catalogue.sitesOf(members()).stream()
                .filter(site -> !leaving.contains(site.node()))
                .toList();
    }

    /** Nodes that share a host keep the same port offsets as in the default space. */
    int ownPort(Space space) {
        return space.port() == 0 ? 0 : space.port() + raft.portOffset(space.founders());
    }

    /** Internal spaces need no history, and limits set for clients must not break them. */
    StoreConfig limits(Space space) {
        StoreConfig limits = space.isInternal()
                ? new StoreConfig(
                        StoreConfig.DEFAULT.requests(),
                        store.reads(),
                        store.leases(),
                        store.watches(),
                        Duration.ofMinutes(5),
                        0)
                : store;
        if (space.replication().sharded()) {
            // The quota applies to the sum of the shards: see Replication.full.
            return limits.withQuota(0);
        }
        return space.quotaBytes() == 0 ? limits : limits.withQuota(space.quotaBytes());
    }
}
