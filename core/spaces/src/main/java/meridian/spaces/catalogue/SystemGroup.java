package meridian.spaces.catalogue;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import meridian.access.Access;
import meridian.access.AccessConfig;
import meridian.base.Memo;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.raft.Member;
import meridian.raft.RaftConfig;
import meridian.raft.UnstartedMember;
import meridian.spaces.SpacesConfig;
import meridian.store.GroupControl;
import meridian.store.StoreConfig;
import meridian.store.rocks.StorageConfig;

/**
 * The group that all nodes belong to, which holds the default space and the catalogue. Other groups inherit its
 * settings.
 *
 * @param lost the members that a majority has not reached for {@code spaces.replace-after}
 */
public record SystemGroup(
        GroupControl control,
        RaftConfig raft,
        StoreConfig store,
        AccessConfig access,
        Supplier<Set<NodeId>> draining,
        Supplier<Set<NodeId>> lost,
        Supplier<Catalogue> decoded) {
    public SystemGroup(
            GroupControl control,
            RaftConfig raft,
            StoreConfig store,
            AccessConfig access,
            Supplier<Set<NodeId>> draining,
            Supplier<Set<NodeId>> lost) {
        this(
                control,
                raft,
                store,
                access,
                draining,
                lost,
                new Memo<>(control::catalogue, stored -> CatalogueFormat.read(stored.rows())));
    }

    public Catalogue catalogue() {
        return decoded.get();
    }

    public NodeId self() {
        return raft.self().node();
    }

    /** Users and roles for the keys of a space. */
    public Supplier<Access> accessTo(Space space) {
        return new Memo<>(control::access, all -> all.forKeysOf(space.permissionKind()));
    }

    public List<Member> members() {
        return control.store().group().members();
    }

    public List<NodeId> nodes() {
        return members().stream().map(Member::node).distinct().toList();
    }

    /** Returns whether the operator has added the member as a learner. */
    public boolean wasAddedAsLearner(Member member) {
        return control.machine().unstarted().contains(new UnstartedMember(member.peer(), true));
    }

    /** Returns the sites of the members that may vote in this group. */
    public List<Site> eligibleSites(Catalogue catalogue) {
        Map<NodeId, Site> sites = catalogue.sites().stream().collect(Collectors.toMap(Site::node, site -> site));
        return members().stream()
                .filter(member -> !member.learner() || !wasAddedAsLearner(member))
                .map(Member::node)
                .distinct()
                .map(node -> sites.getOrDefault(node, Site.unknown(node)))
                .toList();
    }

    /** Returns the members that are to vote in this group. */
    public Set<NodeId> wantedVoters(Supplier<Set<NodeId>> alive) {
        Set<NodeId> voting = Member.voters(members());
        if (voting.size() == members().size() && voting.size() <= SystemVoters.MAX) {
            return voting;
        }
        Set<NodeId> leaving = new HashSet<>(lost.get());
        leaving.addAll(draining.get());
        return new SystemVoters(eligibleSites(catalogue()), alive.get(), leaving)
                .wanted(
                        voting,
                        control.store().group().leader().orElse(self()),
                        catalogue().home());
    }

    /** Returns the settings with which a replica of another group shares the node's memory. */
    public StorageConfig storage() {
        return control.machine().storage().forSpace();
    }

    /** The sites of the members that may get replicas. */
    public List<Site> stayingSites(Catalogue catalogue) {
        Set<NodeId> leaving = draining.get();
        return catalogue.sitesOf(members()).stream()
                .filter(site -> !leaving.contains(site.node()))
                .toList();
    }

    /** Nodes that share a host keep the same port offsets as in the default space. */
    public int ownPort(Space space) {
        return space.port() == 0 ? 0 : space.port() + raft.portOffset(space.founders());
    }

    /** Internal spaces need no history, and limits set for clients must not break them. */
    public StoreConfig limits(Space space, SpacesConfig config) {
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
            boolean keepsLess = space.isInternal()
                    && (config.history().isZero() || config.history().compareTo(limits.compactionRetention()) > 0);
            return (keepsLess ? limits : limits.withRetention(config.history())).withQuota(0);
        }
        return space.quotaBytes() == 0 ? limits : limits.withQuota(space.quotaBytes());
    }
}
