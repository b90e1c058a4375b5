package meridian.coordination;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.coordination.RecipeNotes.Kind;
import meridian.coordination.RecipeNotes.Reported;
import meridian.store.Reply;
import meridian.store.Store.LeaseStatus;
import meridian.store.Store.TransactionResult;
import meridian.store.Transaction;

/**
 * A simulated client that repeatedly acquires a resource or passes a barrier, each time with a new session. Sometimes
 * it sleeps past its lease while holding, or forgets to release; its connection breaks while it waits, so that it
 * retries on another node; and when it releases, the session of the next waiter may end shortly after.
 */
final class RecipeUser extends SimulatedUser {
    private static final Duration ASLEEP = Duration.ofSeconds(6);
    private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(12);
    private static final Duration SHORTLY = Duration.ofMillis(40);
    private static final Bytes PROOF = Bytes.utf8("proof");
    private static final int ASKS_MAX = 3;
    private static final int COUNT_MAX = 3;
    private static final double TRIES = 0.2;
    private static final double SLEEPS = 0.1;
    private static final double FORGETS = 0.1;
    private static final double GOES_DOWN = 0.5;
    private static final double ENDS_ANOTHERS_SESSION = 0.2;
    private static final double IS_CUT_OFF = 0.2;
    private static final double LIVES_ON = 0.5;
    private static final Duration UNNOTICED_MAX = Duration.ofSeconds(3);

    private final RecipeRun run;
    private final SimulatedCoordination world;
    private Attempts attempts = new Attempts();

    RecipeUser(RecipeRun run, String name, SimulatedCoordination world) {
        super(name, world);
        this.run = run;
        this.world = world;
    }

    @Override
    void begin() {
        int mine = nextAttempt();
        openSession(mine, lease -> {
            attempts = new Attempts();
            switch (randomness().nextInt(10)) {
                case 0, 1 -> alone(lease, mine);
                case 2, 3, 4 -> shared(lease, mine);
                case 5, 6 -> permits(lease, mine);
                default -> pass(lease, mine, 1);
            }
        });
    }

    private FencedLock lock(NodeId node) {
        return world.at(node).lock(RecipeRun.LOCK);
    }

    private Semaphore pool(NodeId node) {
        return world.at(node).semaphore(RecipeRun.POOL);
    }

    private Duration timeout() {
        return randomness().between(TIMEOUT_MIN, TIMEOUT_MAX);
    }

    private void alone(long lease, int mine) {
        note("wants it alone");
        get(Kind.ALONE, node -> lock(node).acquire(lease, timeout()), mine, (hold, own) -> {
            if (randomness().chance(GOES_DOWN)) {
                down(hold, own);
            } else {
                letGo(hold, own);
            }
        });
    }

    /** Downgrades atomically from the exclusive side to the shared one. */
    private void down(Hold alone, int mine) {
        note("goes down");
        get(Kind.DOWNGRADED, node -> lock(node).acquireShared(alone.lease()), mine, (shared, own) -> {
            note("lets go of the exclusive side");
            request(node -> lock(node).release(alone), own, _ -> letGo(shared, own));
        });
    }

    private void shared(long lease, int mine) {
        boolean tries = randomness().chance(TRIES);
        note(tries ? "tries to share" : "wants to share");
        get(
                Kind.SHARED,
                node -> tries ? lock(node).tryAcquireShared(lease) : lock(node).acquireShared(lease, timeout()),
                mine,
                this::letGo);
    }

    private void permits(long lease, int mine) {
        boolean tries = randomness().chance(TRIES);
        int count = 1 + randomness().nextInt(COUNT_MAX);
        note((tries ? "tries to get " : "wants ") + count + " permits");
        get(
                Kind.PERMITS,
                node -> tries
                        ? pool(node).tryAcquire(lease, count, 1)
                        : pool(node).acquire(lease, count, 1, timeout()),
                mine,
                this::letGo);
    }

    /** The outcomes of one session's attempts, whether or not it was still listening. */
    private static final class Attempts {
        private int open;
        private boolean leaveNothing = true;

        void begin(Claim<?> claim) {
            open++;
            claim.outcome().thenAccept(outcome -> {
                open--;
                leaveNothing &= outcome instanceof Reply.NotApplied<?>
                        || outcome.equals(new Reply.Done<>(new Acquisition.GivenUp(), Reply.Header.NONE));
            });
        }

        boolean haveLeftNothing() {
            return open == 0 && leaveNothing;
        }
    }

    /**
     * The node that it leaves notices only later, and may then cancel the request that it is retrying on another node.
     */
    private <T> CompletableFuture<Reply<T>> listen(Claim<T> claim, int mine, Runnable askAgain) {
        attempts.begin(claim);
        CompletableFuture<Reply<T>> received = new CompletableFuture<>();
        AtomicBoolean isCutOff = new AtomicBoolean();
        claim.outcome().thenAccept(outcome -> {
            if (!isCutOff.get()) {
                received.complete(outcome);
            }
        });
        if (randomness().chance(IS_CUT_OFF)) {
            simulation().after(randomness().between(Duration.ZERO, WORK_MAX), () -> {
                if (isCurrent(mine) && !received.isDone()) {
                    note("is cut off, and asks another node");
                    isCutOff.set(true);
                    simulation().after(randomness().between(Duration.ZERO, UNNOTICED_MAX), claim::cancel);
                    askAgain.run();
                }
            });
        }
        return received;
    }

    /** A user whose session was reported as ended, or whose hold as lost, can no longer write with it. */
    private void checkEnded(long lease) {
        anyNode()
                .ifPresent(node -> world.store(node)
                        .transact(Transaction.of(TxnOps.put(PROOF, Bytes.EMPTY, lease)))
                        .thenAccept(outcome -> {
                            if (outcome instanceof Reply.Done<TransactionResult> _) {
                                run.noteWronged(
                                        this + " was told that its session " + Long.toHexString(lease) + " had ended");
                            }
                        }));
    }

    /** A canceled attempt leaves nothing in a queue, even if its session lives on, or others would wait for it. */
    private void checkLeft(long lease, int mine) {
        if (!randomness().chance(LIVES_ON)) {
            beginSoon(mine);
            return;
        }
        Attempts ended = attempts;
        simulation().after(UNNOTICED_MAX.plus(UNNOTICED_MAX), () -> {
            if (isCurrent(mine) && ended.haveLeftNothing()) {
                anyNode().ifPresent(node -> requireNoKeys(node, lease));
            }
            beginSoon(mine);
        });
    }

    private void requireNoKeys(NodeId node, long lease) {
        world.store(node).leaseStatus(lease, true).thenAccept(reply -> {
            if (reply instanceof Reply.Done<LeaseStatus>(LeaseStatus status, Reply.Header _)
                    && !status.keys().isEmpty()) {
                run.noteWronged(this + " gave up, and its session left " + status.keys());
            }
        });
    }

    /** Every grant is recorded, whether or not the user is still listening. */
    private void get(Kind kind, Function<NodeId, Claim<Acquisition>> question, int mine, ObjIntConsumer<Hold> then) {
        long lease = session();
        Runnable again = () -> get(kind, question, mine, then);
        request(node -> listen(question.apply(node), mine, again), mine, outcome -> {
            if (!(outcome instanceof Reply.Done<Acquisition>(Acquisition.Held(Hold hold), Reply.Header header))) {
                note("does not get it: " + outcome);
                if (outcome.equals(new Reply.Done<>(new Acquisition.SessionEnded(), Reply.Header.NONE))) {
                    checkEnded(lease);
                }
                if (outcome.equals(new Reply.Done<>(new Acquisition.GivenUp(), Reply.Header.NONE))
                        && kind != Kind.DOWNGRADED) {
                    checkLeft(lease, mine);
                } else {
                    beginSoon(mine);
                }
                return;
            }
            note("holds " + hold);
            run.note(Reported.of(hold, header));
            if (isCurrent(mine)) {
                run.had(this, kind);
                work(hold, mine, then);
            }
        });
    }

    /** A sleeping user does not keep its session alive. */
    private void work(Hold hold, int mine, ObjIntConsumer<Hold> then) {
        boolean sleeps = randomness().chance(SLEEPS);
        int own = sleeps ? nextAttempt() : mine;
        simulation().after(sleeps ? ASLEEP : randomness().between(Duration.ZERO, WORK_MAX), () -> {
            if (isCurrent(own)) {
                then.accept(hold, own);
            }
        });
    }

    /** Or forgets to. */
    private void letGo(Hold hold, int mine) {
        if (!isCurrent(mine)) {
            return;
        }
        if (randomness().chance(ENDS_ANOTHERS_SESSION)) {
            simulation()
                    .after(
                            randomness().between(Duration.ZERO, SHORTLY),
                            () -> run.anotherThan(this).endSession());
        }
        if (randomness().chance(FORGETS)) {
            beginSoon(mine);
        } else {
            note("lets go of " + hold);
            request(
                    node -> hold.permits() > 0
                            ? pool(node).release(hold)
                            : lock(node).release(hold),
                    mine,
                    outcome -> {
                        if (outcome instanceof Reply.Done<Boolean>(Boolean held, Reply.Header _) && !held) {
                            checkEnded(hold.lease());
                        }
                        beginSoon(mine);
                    });
        }
    }

    /** After an unknown outcome it retries with the same session. */
    private void pass(long lease, int mine, int asks) {
        note("wants to pass with " + Long.toHexString(lease));
        request(
                node -> listen(
                        world.at(node).barrier(RecipeRun.BARRIER).await(lease, RecipeRun.PARTIES, timeout()),
                        mine,
                        () -> pass(lease, mine, asks + 1)),
                mine,
                outcome -> {
                    if (outcome instanceof Reply.Done<BarrierResult>(BarrierResult how, Reply.Header _)) {
                        passed(how, lease, asks > 1);
                    } else if (outcome instanceof Reply.Unknown<BarrierResult> && isCurrent(mine) && asks < ASKS_MAX) {
                        pass(lease, mine, asks + 1);
                        return;
                    }
                    note("passed, or did not: " + outcome);
                    beginSoon(mine);
                });
    }

    /** A user that retried may cancel only one attempt, so that proves nothing about the key. */
    private void passed(BarrierResult how, long lease, boolean again) {
        Bytes key = Keys.of(RecipeRun.BARRIER).of(lease);
        switch (how) {
            case BarrierResult.Passed(int arrival) -> {
                run.note(new RecipeNotes.Pass(key, arrival));
                run.had(this, Kind.BARRIER);
            }
            case BarrierResult.GivenUp() -> {
                if (!again) {
                    run.noteLeaver(key);
                }
            }
            case BarrierResult.SessionEnded _ -> checkEnded(lease);
        }
    }
}
