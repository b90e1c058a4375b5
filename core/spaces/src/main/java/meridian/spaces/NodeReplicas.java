package meridian.spaces;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.component.NodeContext;
import meridian.server.Tasks;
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
        Thread thread = Tasks.threads("space-open").newThread(() -> {
            try {
                result.complete(
                        space.paxos().isPresent()
                                ? new PaxosSpace(
                                        space, group, context.first(), context.config(), node, context.census())
                                : new RaftSpace(
                                        group.number(),
                                        Optional.of(new RatisReplica(
                                                space, group, parents, context.first(), context.config(), node)),
                                        context));
            } catch (InterruptedException | RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        });
        thread.start();
        return new Opening(result, thread::interrupt);
    }

    @Override
    public boolean awaitsBackup(Space space, Group group) {
        return new ShardLoader(context.first(), node).isMissing(space, group);
    }

    @Override
    public void delete(int group) {
        SpaceFolder.retire(context.first(), node, group);
    }

    @Override
    public void fail(String advice, Throwable cause) {
        node.fail(advice, cause);
    }
}
