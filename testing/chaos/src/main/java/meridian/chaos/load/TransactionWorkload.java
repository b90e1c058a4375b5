package meridian.chaos.load;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import meridian.chaos.base.Threads;

/**
 * Clients that append to lists and transfer money in transactions, on any node. The checks do not rely on revisions.
 */
public final class TransactionWorkload implements Workload {
    private static final int CLIENTS = 4;

    private final WorkloadContext stage;
    private final TransactionHistory notes;
    private final List<StoreClient> connections;
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean over;

    public TransactionWorkload(WorkloadContext stage) {
        this.stage = stage;
        this.notes = new TransactionHistory(stage.prefix());
        this.connections = stage.connect();
    }

    @Override
    public String name() {
        return stage.name();
    }

    @Override
    public void start() {
        for (int i = 0; i < CLIENTS; i++) {
            TransactionClient client = new TransactionClient("t" + i, notes, connections, stage, () -> over);
            threads.add(Thread.ofVirtual().start(client));
        }
    }

    @Override
    public void refresh() {
        notes.renewLists();
    }

    @Override
    public void stop() {
        over = true;
        Threads.join(threads);
    }

    @Override
    public Count count() {
        return notes.count();
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        return notes.verify();
    }

    @Override
    public void save(Path folder) {
        notes.save(folder, name());
    }

    @Override
    public void close() {
        over = true;
        connections.forEach(StoreClient::close);
    }
}
