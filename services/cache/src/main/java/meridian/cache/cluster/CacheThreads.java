package meridian.cache.cluster;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assigns each shard to the event loop that runs its commands and its replication. See decision 57. */
public final class CacheThreads implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CacheThreads.class);

    private final List<EventLoop> loops;
    private final EventLoop control;

    public CacheThreads(List<EventLoop> loops) {
        this.loops = loops;
        this.control = loops.size() == 1
                ? loops.getFirst()
                : new DefaultEventLoop(new DefaultThreadFactory("cache-control", true));
    }

    public List<EventLoop> loops() {
        return loops;
    }

    public EventLoop of(int shard) {
        return loops.get(shard % loops.size());
    }

    /** Runs the {@link ShardAgent}. It is a separate thread if there are several loops, so that it can stop the others while one is stuck. */
    public EventLoop control() {
        return control;
    }

    /** The caller's loop. */
    EventLoop current() {
        return loops.stream().filter(EventLoop::inEventLoop).findAny().orElseThrow();
    }

    <T> CompletableFuture<T> call(int shard, Supplier<T> task) {
        return logFailure(Tasks.supply(task::get, direct(of(shard))));
    }

    CompletableFuture<Void> run(int shard, Runnable task) {
        return logFailure(Tasks.run(task, direct(of(shard))));
    }

    static <T> CompletableFuture<T> logFailure(CompletableFuture<T> task) {
        return task.whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.error("A task of the cache failed", failure);
            }
        });
    }

    /** Runs a task at once if the caller is on the loop, and drops it if the loop has stopped. */
    static Executor direct(EventLoop loop) {
        return task -> {
            try {
                if (loop.inEventLoop()) {
                    task.run();
                } else {
                    loop.execute(task);
                }
            } catch (RejectedExecutionException e) {
                LOG.trace("A thread of the cache has stopped", e);
            }
        };
    }

    /** The loops are stopped with their sockets. */
    @Override
    public void close() {
        if (!loops.contains(control)) {
            control.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }
}
