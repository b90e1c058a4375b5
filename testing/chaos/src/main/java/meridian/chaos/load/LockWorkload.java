package meridian.chaos.load;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import meridian.base.Bytes;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.chaos.base.Threads;
import meridian.testkit.SeededRandomness;
import meridian.testkit.check.LockChecker.Completion;

/** Several users of one lock, on all nodes. */
public final class LockWorkload implements Workload {
    private static final int USERS = 5;
    /** The minimum of acquisitions and of writes, or the round proves nothing. */
    private static final int HOLDS_MIN = 6;

    private final WorkloadContext stage;
    private final Bytes guarded;
    private final LockHistory notes;
    private final Crowd crowd;
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean over;

    public LockWorkload(WorkloadContext stage) {
        this(stage, LockUser::all);
    }

    /** @param users creates the lock's users */
    public LockWorkload(WorkloadContext stage, Users users) {
        this.stage = stage;
        this.guarded = Bytes.utf8(stage.prefix() + "guarded");
        this.notes = new LockHistory(stage.timeline());
        this.crowd = users.gather(
                new Task(
                        stage.endpoints(),
                        Bytes.utf8(stage.prefix() + "job"),
                        guarded,
                        notes,
                        stage.randomness().fork(),
                        () -> over),
                USERS);
    }

    /** The parameters of the lock's users. */
    public record Task(
            List<Endpoint> endpoints,
            Bytes lock,
            Bytes guarded,
            LockHistory notes,
            SeededRandomness randomness,
            BooleanSupplier over) {}

    /** Creates users of the lock. */
    @FunctionalInterface
    public interface Users {
        Crowd gather(Task task, int count);
    }

    /** Users, and the connections to close after them. */
    public record Crowd(List<Runnable> members, List<? extends AutoCloseable> connections) implements AutoCloseable {
        @Override
        public void close() {
            connections.forEach(Crowd::close);
        }

        private static void close(AutoCloseable connection) {
            try {
                connection.close();
            } catch (Exception e) {
                throw new ChaosFailure("Cannot close " + connection + ": " + e.getMessage(), e);
            }
        }
    }

    @Override
    public String name() {
        return stage.name();
    }

    @Override
    public void start() {
        crowd.members().forEach(user -> threads.add(Thread.ofVirtual().start(user)));
    }

    @Override
    public void stop() {
        over = true;
        Threads.join(threads);
    }

    @Override
    public Count count() {
        return new Count(
                notes.holds().size() + notes.count(Completion.DONE) + notes.count(Completion.REFUSED),
                notes.count(Completion.UNKNOWN));
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        return verify(truth.of(stage.own())).check(HOLDS_MIN);
    }

    private LockHistoryChecker verify(List<Change> history) {
        return new LockHistoryChecker(notes, history, Bytes.utf8(stage.prefix() + "job/"), guarded);
    }

    @Override
    public void save(Path folder) {
        Folders.write(folder.resolve(name() + ".txt"), verify(List.of()).evidence());
    }

    @Override
    public void close() {
        over = true;
        crowd.close();
    }
}
