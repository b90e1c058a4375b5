package meridian.spaces;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import meridian.api.StoreReplies;
import meridian.base.KeyRange;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.component.NodeContext;
import meridian.paxos.AcceptorId;
import meridian.paxos.Configuration;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Space;
import meridian.spaces.catalogue.SystemGroup;
import meridian.spaces.placement.CatalogueChanges;
import meridian.spaces.replica.GroupHost;
import meridian.spaces.replica.SpaceFolder;
import meridian.store.GroupControl;

/** The spaces' part in continuing with only this node: each group of which it has a replica gets that as its only member. */
record LastReplicas(NodeContext node, SystemGroup first, GroupHost host, CatalogueChanges changes) {
    List<String> losses() {
        Catalogue catalogue = first.catalogue();
        List<String> losses = new ArrayList<>();
        for (Space space : catalogue.spaces()) {
            List<Group> groups = catalogue.groupsOf(space);
            long missing =
                    groups.stream().filter(group -> !hasReplica(space, group)).count();
            String name = "space \"" + space.name() + "\"";
            if (missing > 0) {
                losses.add((missing == groups.size() ? "All keys" : missing + " of " + groups.size() + " shards")
                        + " of " + name + ", of which " + first.self() + " has no replica.");
            } else if (!space.isInternal()) {
                losses.add("The last writes to " + name
                        + (groups.size() > 1 ? ", also parts of transactions across its shards." : "."));
            }
        }
        return losses;
    }

    private boolean hasReplica(Space space, Group group) {
        return space.paxos().isPresent()
                ? ownAcceptor(space).isPresent()
                : SpaceFolder.hasData(space, group, first, node);
    }

    private Optional<AcceptorId> ownAcceptor(Space space) {
        return space.paxos().orElseThrow().acceptors().stream()
                .filter(each -> each.node().equals(first.self()))
                .findFirst();
    }

    List<String> continueAlone() throws InterruptedException, ExecutionException {
        Catalogue catalogue = first.catalogue();
        List<String> pending = new ArrayList<>();
        for (Space space : catalogue.spaces()) {
            boolean isReady = true;
            for (Group group : catalogue.groupsOf(space)) {
                if (space.paxos().isEmpty() && hasReplica(space, group)) {
                    Optional<GroupControl> replica = host.group(group.number());
                    isReady &= replica.isPresent()
                            && replica.get().continueAlone(node.environment().randomness());
                }
            }
            if (!isReady) {
                pending.add("space \"" + space.name() + "\"");
            }
            StoreReplies.await(changes.change(space.name(), this::placedHere));
        }
        return pending;
    }

    /** As after a restore, a space whose regions or zones are gone uses the nodes that there are. */
    private Catalogue placedHere(Catalogue catalogue, Space space) {
        Site site = node.cluster().self();
        Space next = space;
        if (space.paxos().isPresent()
                && ownAcceptor(space).isPresent()
                && space.paxos().get().all().size() > 1) {
            next = next.with(new Configuration(
                    space.paxos().get().epoch() + 1, List.of(ownAcceptor(space).get()), List.of()));
        }
        if (space.residency(KeyRange.ALL).allows(site)) {
            next = next.withHome(site.region()).with(space.survival() == Survival.NONE ? Survival.NONE : Survival.NODE);
        }
        List<Group> moved = catalogue.groupsOf(space).stream()
                .filter(group ->
                        !space.isEverywhere() && space.residency(group.range()).allows(site))
                .map(group -> group.withHome(site.region()))
                .toList();
        return catalogue.with(next).with(moved);
    }
}
