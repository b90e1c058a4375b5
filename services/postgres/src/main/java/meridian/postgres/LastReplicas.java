package meridian.postgres;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.postgres.catalog.Database;
import meridian.postgres.failover.Replica;

/** The databases' part in continuing with only this node: each replica here becomes a primary that commits alone. */
record LastReplicas(Instances host) {
    private Site self() {
        return host.node().cluster().self();
    }

    List<String> losses() {
        String node = self().node().name();
        List<String> losses = new ArrayList<>();
        for (Database database : host.catalog().all()) {
            String name = "database \"" + database.name() + "\"";
            if (!database.hosts().contains(node)) {
                losses.add("All of " + name + ", of which " + node + " has no replica.");
            } else if (!database.topology().isPrimaryOn(node)) {
                losses.add("The commits to " + name + " that had not reached " + node
                        + ", and its logical replication slots.");
            }
        }
        return losses;
    }

    List<String> continueAlone() {
        String node = self().node().name();
        List<String> pending = new ArrayList<>();
        for (Database database : host.catalog().all()) {
            if (!database.hosts().contains(node) || database.topology().isNew()) {
                continue;
            }
            InstanceStatus status = host.statuses().get(database.id());
            Replica replica = status == null ? null : status.report().replica();
            if (status != null && replica == null) {
                // Its copy had not finished.
                continue;
            }
            if (replica != null && !database.hosts().equals(List.of(node))) {
                promote(database, replica);
            }
            if (status == null || !new Health(database, Map.of(node, status)).commits()) {
                pending.add("database \"" + database.name() + "\"");
            }
        }
        return pending;
    }

    /** The database gets standbys again when the cluster has three nodes. Its last backup may be of commits that are lost. */
    private void promote(Database database, Replica replica) {
        Survival goal = database.spec().survival() == Survival.NONE ? Survival.NONE : Survival.NODE;
        Database alone = database.with(database.spec().placed(self().region(), goal), List.of(replica.node()))
                .with(database.topology().forcedTo(replica, goal));
        host.require(database.id()).acceptLoss();
        if (host.catalog().replaceWithLoss(database, alone)) {
            host.catalog().requestBackup(database.id());
        }
    }
}
