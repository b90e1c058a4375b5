package meridian.chaos.load;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import meridian.chaos.base.Await;
import meridian.chaos.base.Folders;
import meridian.testkit.History.Operation;
import meridian.testkit.ListAppend;

/**
 * Clients that append to lists and transfer money in transactions, on any node. The checks do not rely on revisions.
 */
public final class TransactionWorkload implements Workload {
    private static final int CLIENTS = 4;
    /** The minimum of list transactions, of audits and of transfers, or the round proves nothing. */
    private static final long DONE_MIN = 20;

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
            TransactionClient client = new TransactionClient(
                    "t" + i,
                    notes,
                    connections,
                    stage.timeline(),
                    stage.randomness().fork(),
                    () -> over);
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
        Await.end(threads);
    }

    @Override
    public Count count() {
        return notes.count();
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        return List.of(
                Finding.of("enough transactions", this::requireTraffic),
                Finding.of(
                        "transactions are strictly serializable",
                        () -> ListAppend.require(notes.lists().everything())),
                Finding.of("the total balance is constant", this::requireMoney));
    }

    private void requireTraffic() {
        long lists = notes.lists().operations().stream()
                .filter(Operation::hasResponse)
                .count();
        Finding.require(
                lists >= DONE_MIN && notes.audits() >= DONE_MIN && notes.transfers() >= DONE_MIN,
                "only %d transactions on lists, %d audits and %d transfers were done, not %d each",
                lists,
                notes.audits(),
                notes.transfers(),
                DONE_MIN);
    }

    private void requireMoney() {
        Finding.require(notes.wrongAudits().isEmpty(), "%s", notes.wrongAudits());
    }

    @Override
    public void save(Path folder) {
        Folders.write(
                folder.resolve(name() + ".txt"), Finding.lines(notes.lists().everything()));
        Folders.write(folder.resolve(name() + "-audits.txt"), Finding.lines(notes.wrongAudits()));
    }

    @Override
    public void close() {
        over = true;
        connections.forEach(StoreClient::close);
    }
}
