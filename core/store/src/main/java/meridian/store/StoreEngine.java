package meridian.store;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.access.AccessConfig;
import meridian.base.Bytes;
import meridian.base.Clock;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.raft.Replicator;
import meridian.raft.Role;
import meridian.store.lease.LeaseKeeper;
import meridian.store.lease.LeaseRequests;
import meridian.store.state.AppliedListener;
import meridian.store.state.History;
import meridian.store.state.StoreMachine;
import meridian.store.watch.WatchHub;

/** The store's per-node runtime, shared by all callers. It owns neither the machine nor the replicator. */
final class StoreEngine implements AutoCloseable {
    final StoreMachine machine;
    final Replicator replicator;
    final RequestCheck check;
    final Submitter submitter;
    final Reader reader;
    final LeaseRequests leases;
    final WatchHub hub;
    final MemberRequests members;
    final Logins logins;
    final Randomness randomness;

    /** See {@link GroupControl#afterAccessChanges}. */
    volatile Supplier<CompletableFuture<Boolean>> accessChanged = () -> CompletableFuture.completedFuture(true);

    volatile Function<Bytes, Optional<String>> outboxRefusal = _ -> Optional.empty();

    final Threads threads;
    final Ticker ticker;
    private final LeaseKeeper keeper;
    final Housekeeper housekeeper;

    StoreEngine(
            StoreMachine machine,
            Replicator replicator,
            StoreConfig config,
            AccessConfig access,
            Clock clock,
            Ticker ticker,
            Randomness randomness,
            Threads threads) {
        this.machine = machine;
        this.replicator = replicator;
        this.threads = threads;
        this.ticker = ticker;
        this.check = new RequestCheck(config.requests());
        this.submitter = new Submitter(replicator::submit, config.requests(), ticker, threads, randomness);
        this.reader = new Reader(machine, replicator, threads, config.reads(), ticker);
        this.keeper = new LeaseKeeper(machine, replicator, submitter, config.leases(), ticker, threads);
        this.leases = new LeaseRequests(replicator, submitter, reader, config, ticker, threads, randomness);
        this.hub = new WatchHub(History.of(machine), threads, config.watches());
        this.housekeeper = new Housekeeper(machine, replicator, submitter, config, clock, threads);
        this.members = new MemberRequests(replicator, submitter);
        this.logins = new Logins(machine, reader, access, clock, ticker, randomness);
        this.randomness = randomness;
    }

    /** Calls the listener on the thread that applies the log, whenever the value has changed. */
    void onChange(Supplier<Object> value, Runnable listener) {
        machine.listen(new AppliedListener() {
            private Object known = value.get();

            @Override
            public void applied(Changes changes) {
                replaced();
            }

            @Override
            public void replaced() {
                if (!value.get().equals(known)) {
                    known = value.get();
                    listener.run();
                }
            }
        });
    }

    void start() {
        machine.listen(hub);
        onChange(() -> machine.access().revision(), hub::accessChanged);
        machine.listen(keeper);
        replicator.respond(keeper);
        Replicator.Status status = replicator.status();
        if (status.role() == Role.LEADER) {
            keeper.roleChanged(Role.LEADER, status.term());
        }
        housekeeper.start();
    }

    Store.Load load() {
        return new Store.Load(
                replicator.load(),
                submitter.pending(),
                submitter.pendingMax(),
                submitter.failed(),
                keeper.leases(),
                hub.load());
    }

    /** Closes all watchers and completes all outstanding requests. */
    @Override
    public void close() {
        housekeeper.close();
        keeper.close();
        leases.close();
        submitter.close();
        reader.close();
        hub.close();
        logins.close();
        threads.close();
    }
}
