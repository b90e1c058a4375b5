package meridian.paxos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Outcome;
import meridian.base.Timestamp;
import meridian.base.Verdict;

/** Reads and changes registers. Changes of one key wait for each other, and all that wait share the next proposal. */
public final class Proposer {
    private static final String NO_QUORUM = "no majority of the acceptors agreed in time";

    /** An outbid proposer backs off for this many round trips, plus up to one more. A write takes two. */
    private static final int TURN_ROUND_TRIPS = 3;

    /**
     * It backs off for one more round trip for each of its consecutive writes, up to this many: a proposer near a majority gets more out of a turn.
     */
    private static final int STREAK_MAX = 9;

    /** More than the writes of a turn, each of which raises the ballot by one. */
    private static final long OUTBID = 1024;

    private static final Duration UNAVAILABLE_PAUSE = Duration.ofMillis(50);

    private final ProposerRuntime world;
    private final Limits limits;
    private final long id;
    private final Rounds rounds;
    private final Promises promises;

    /** Has an entry for each key with a proposal in flight. */
    private final Map<Bytes, List<Waiter>> queues = new HashMap<>();

    private Ballot floor = Ballot.NONE;
    private volatile Counts counts = Counts.NONE;

    /**
     * @param timeout after this a proposal starts no further round
     * @param writersMax how many proposers a register remembers
     */
    public record Limits(Duration timeout, int writersMax, long promisesBytes) {}

    /** Statistics of the proposals that have finished. */
    public record Counts(long proposals, long rounds, long conflicts, long failures) {
        public static final Counts NONE = new Counts(0, 0, 0, 0);
    }

    /** @param rest the remaining range */
    public record Page(List<Bytes> keys, Optional<KeyRange> rest) {}

    /** @param bytes of the key and its value */
    public record Verified(Verdict verdict, int bytes) {}

    private record Waiter(Change change, Consumer<Outcome<Change.Applied>> then) {}

    public Proposer(ProposerRuntime world, Limits limits) {
        this.world = world;
        this.limits = limits;
        this.id = world.nextLong();
        this.rounds = new Rounds(world);
        this.promises = new Promises(limits.promisesBytes());
    }

    /** Any thread may read the statistics. */
    public Counts counts() {
        return counts;
    }

    public void change(Bytes key, Change change, Consumer<Outcome<Change.Applied>> then) {
        boolean idle = !queues.containsKey(key);
        queues.computeIfAbsent(key, _ -> new ArrayList<>()).add(new Waiter(change, then));
        if (idle) {
            proposeNext(key);
        }
    }

    private void proposeNext(Bytes key) {
        List<Waiter> waiters = Objects.requireNonNull(queues.remove(key));
        if (!waiters.isEmpty()) {
            queues.put(key, new ArrayList<>());
            new Proposal(key, waiters).start();
        }
    }

    /** Reads a register in one round. If the acceptors differ, it first completes the write that is in flight. */
    public void read(Bytes key, Consumer<Outcome<Content>> then) {
        rounds.runBriefly(
                world.configuration(),
                new Request.Read(key),
                round -> round.agreed().isPresent(),
                round -> round.agreed()
                        .ifPresentOrElse(
                                content -> then.accept(Outcome.applied(content)),
                                () -> change(
                                        key,
                                        Change.IDENTITY,
                                        outcome -> then.accept(outcome.map(Change.Applied::after)))));
    }

    /** Compares the acceptors of a key. If a majority contradicts one of them, all accept the majority's value again. */
    public void verify(Bytes key, Consumer<Outcome<Verified>> then) {
        rounds.run(world.configuration(), new Request.Read(key), Round::hasAll, round -> {
            if (!round.hasAll()) {
                then.accept(noQuorum());
                return;
            }
            Verified result = new Verified(
                    round.verdict(),
                    key.length() + round.newest().content().value().length());
            if (result.verdict.differing().stream().anyMatch(result.verdict::outvotes)) {
                change(key, Change.IDENTITY, outcome -> then.accept(outcome.map(_ -> result)));
            } else {
                then.accept(Outcome.applied(result));
            }
        });
    }

    /** Lists the first keys of a range that may be present. No present key is omitted. */
    public void list(KeyRange range, Consumer<Outcome<Page>> then) {
        rounds.run(
                world.configuration(),
                new Request.ListKeys(range),
                Round::hasQuorum,
                round -> then.accept(round.hasQuorum() ? Outcome.applied(page(round, range)) : noQuorum()));
    }

    private static Page page(Round round, KeyRange range) {
        Optional<KeyRange> rest = round.responses(Response.Keys.class)
                .filter(Response.Keys::more)
                .map(response -> response.keys().getLast().key())
                .min(Comparator.naturalOrder())
                .map(last -> new KeyRange(last.successor(), range.end()));
        return new Page(
                round.responses(Response.Keys.class)
                        .flatMap(response -> response.keys().stream())
                        .map(Response.Key::key)
                        .filter(key -> rest.isEmpty() || !rest.get().contains(key))
                        .distinct()
                        .sorted()
                        .toList(),
                rest);
    }

    /**
     * Has one page of keys accepted again during a joint epoch, so that a majority of the incoming acceptors has them.
     *
     * @param then receives the remaining range; empty when done
     */
    public void migrate(KeyRange range, Consumer<Optional<KeyRange>> then) {
        list(range, listed -> {
            if (!(listed instanceof Outcome.Applied<Page>(Page page))) {
                then.accept(Optional.of(range));
                return;
            }
            Gather.<Bytes, Outcome<Change.Applied>>all(
                    page.keys, (key, done) -> change(key, Change.IDENTITY, done), outcomes -> {
                        if (outcomes.stream().allMatch(Outcome.Applied.class::isInstance)) {
                            page.rest.ifPresentOrElse(rest -> migrate(rest, then), () -> then.accept(Optional.empty()));
                        } else {
                            then.accept(Optional.of(range));
                        }
                    });
        });
    }

    private static <T> Outcome<T> noQuorum() {
        return Outcome.notApplied(Outcome.Refusal.NO_LEADER, NO_QUORUM);
    }

    /** Repeats the steps prepare, apply and accept until a quorum has accepted. */
    private final class Proposal {
        private final Bytes key;
        private final List<Waiter> waiters;
        private final long begin = world.nanos();

        /** The results of each state that was sent. Another proposer may have adopted one of them. */
        private final NavigableMap<Ballot, List<Change.Applied>> attempts = new TreeMap<>();

        private Configuration configuration = world.configuration();
        private Ballot highest = Ballot.NONE;
        private long idleNanos;
        private int streak;
        private int roundCount;
        private int conflicts;

        Proposal(Bytes key, List<Waiter> waiters) {
            this.key = key;
            this.waiters = waiters;
        }

        void start() {
            promises.take(key)
                    .filter(promise -> promise.ballot().epoch() == configuration.epoch())
                    .ifPresentOrElse(
                            promise -> {
                                idleNanos = begin - promise.nanos();
                                streak = promise.streak();
                                apply(promise.ballot(), promise.state());
                            },
                            this::prepare);
        }

        /** Returns the number that this proposal wants for its ballot. A proposal that has waited longer bids higher. */
        private long bid() {
            return Timestamp.of(world.unixMillis() + world.since(begin).toMillis(), 0)
                    .bits();
        }

        private void prepare() {
            configuration = world.configuration();

            Ballot ballot = new Ballot(
                    configuration.epoch(), Math.max(bid(), highest.max(floor).time() + OUTBID * (1 + conflicts)), id);
            highest = ballot;
            request(new Request.Prepare(key, ballot), Round::isConclusive, round -> apply(ballot, round.newest()));
        }

        private void apply(Ballot ballot, RegisterState state) {
            Optional<List<Change.Applied>> earlier = state.writes().stream()
                    .filter(attempts::containsKey)
                    .findFirst()
                    .map(attempts::get);
            if (earlier.isPresent()) {
                // It may have been found on a minority, so this round has to end first.
                accept(ballot, state, earlier.get());
            } else if (!attempts.isEmpty() && !attempts.firstKey().isAbove(state.since())) {
                end(Outcome.unknown("the outcome of an earlier attempt can no longer be determined"));
            } else {
                List<Change.Applied> results = results(state.content());
                Content next = results.getLast().after();
                boolean writes = !next.equals(state.content());
                if (writes) {
                    attempts.put(ballot, results);
                }
                accept(ballot, writes ? state.written(next, ballot, limits.writersMax()) : state, results);
            }
        }

        private List<Change.Applied> results(Content first) {
            List<Change.Applied> results = new ArrayList<>(waiters.size());
            long now = Timestamp.of(world.unixMillis(), 0).bits();
            Content content = first;
            for (Waiter waiter : waiters) {
                Content next = waiter.change.apply(content, Math.max(now, content.modRevision() + 1));
                results.add(new Change.Applied(content, next));
                content = next;
            }
            return results;
        }

        private void accept(Ballot ballot, RegisterState state, List<Change.Applied> results) {
            highest = ballot.next();
            request(new Request.Accept(key, ballot, state, ballot.next()), Round::hasQuorum, _ -> {
                promises.keep(
                        key,
                        new Promises.Promise(
                                ballot.next(),
                                state,
                                world.nanos(),
                                roundCount == 1 ? Math.min(STREAK_MAX, streak + 1) : 0));
                end(Outcome.applied(results));
            });
        }

        private void request(Request request, Predicate<Round> enough, Consumer<Round> granted) {
            roundCount++;
            rounds.run(configuration, request, enough, round -> {
                if (enough.test(round)) {
                    granted.accept(round);
                } else if (world.since(begin).compareTo(limits.timeout()) >= 0) {
                    end(attempts.isEmpty() ? noQuorum() : Outcome.unknown(NO_QUORUM));
                } else {
                    world.after(round.conflict().map(this::backOff).orElse(UNAVAILABLE_PAUSE), this::prepare);
                }
            });
        }

        /**
         * Records a conflict, and returns the pause before the next round. Neither a floor nor an expired promise indicates current
         * contention for the key.
         */
        private Duration backOff(Response.Conflict conflict) {
            conflicts++;
            highest = highest.max(conflict.promised());
            floor = floor.max(conflict.floor());
            long roundTrip = rounds.longestRoundTrip().toNanos();
            boolean noRival =
                    conflict.promised().equals(conflict.floor()) || (roundCount == 1 && idleNanos > roundTrip);
            // A proposer that keeps losing may have a slow clock: then only a bid right after the rival's wins.
            boolean starves = conflicts % 2 == 0 && conflict.promised().time() > bid();
            double turn = TURN_ROUND_TRIPS + world.nextDouble() + (conflicts == 1 ? streak : 0);
            return Duration.ofNanos(noRival || starves ? 0 : (long) (turn * roundTrip));
        }

        private void end(Outcome<List<Change.Applied>> outcome) {
            Counts before = counts;
            counts = new Counts(
                    before.proposals + 1,
                    before.rounds + roundCount,
                    before.conflicts + conflicts,
                    before.failures + (outcome instanceof Outcome.Applied ? 0 : 1));
            for (int i = 0; i < waiters.size(); i++) {
                int place = i;
                waiters.get(i).then.accept(outcome.map(results -> results.get(place)));
            }
            proposeNext(key);
        }
    }
}
