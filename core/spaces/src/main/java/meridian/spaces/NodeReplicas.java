package meridian.spaces;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.component.NodeContext;
import meridian.server.Tasks;
import meridian.spaces.backup.ShardLoader;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Space;
import meridian.spaces.paxos.PaxosSpace;
import meridian.spaces.repair.ReplicaRepair;
import meridian.spaces.replica.GroupContext;
import meridian.spaces.replica.OpenSpace;
import meridian.spaces.replica.RaftSpace;
import meridian.spaces.replica.RatisReplica;
import meridian.spaces.replica.Replica;
import meridian.spaces.replica.Replicas;
import meridian.spaces.replica.SpaceFolder;
import meridian.store.state.StoreMachine;

/** The replicas in this node's data folder. */
record NodeReplicas(GroupContext context, NodeContext node) implements Replicas {
    @Override
    public boolean hasData(Space space, Group group) {
        return SpaceFolder.hasData(space, group, context.first(), node);
    }

    @Override
    public boolean founds(Group group) {
        return SpaceFolder.founds(group, context.first(), node.environment().disk());
    }

    /** It uses a platform thread, because RocksDB would pin a carrier thread while it opens the files. */
    @Override
    public Opening open(Space space, Group group, List<StoreMachine> parents) {
        CompletableFuture<OpenSpace> result = new CompletableFuture<>();
        CompletableFuture<Boolean> damaged = new CompletableFuture<>();
        Thread thread = Tasks.threads("space-open").newThread(() -> {
            try {
                result.complete(repair(group.number())
                        .open(() -> openFiles(space, group, parents), () -> damaged.complete(true)));
            } catch (InterruptedException | RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        });
        thread.start();
        return new Opening(result, damaged, thread::interrupt);
    }

    private OpenSpace openFiles(Space space, Group group, List<StoreMachine> parents) throws InterruptedException {
        if (space.paxos().isPresent()) {
            return new PaxosSpace(space, group, context.first(), context.config(), node, context.census());
        }
        Replica replica = new RatisReplica(space, group, parents, context.first(), context.config(), node);
        return new RaftSpace(group.number(), Optional.of(replica), context);
    }

    private ReplicaRepair repair(int group) {
        return new ReplicaRepair(group, context.first(), node);
    }

    @Override
    public void checkRepair(int group, OpenSpace replica, Catalogue catalogue) {
        repair(group).check(replica, catalogue);
    }

    @Override
    public boolean awaitsBackup(Space space, Group group) {
        return new ShardLoader(context.first(), node).isMissing(space, group);
    }

    @Override
    public void delete(int group) {
        SpaceFolder.retire(context.first(), node, group);
        repair(group).forget();
    }

    @Override
    public void fail(String advice, Throwable cause) {
        node.fail(advice, cause);
    }
}
