package meridian.paxos;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.base.KeyRange;
import meridian.base.Timestamp;

/**
 * Tombstone collection: one pass over an acceptor's registers that removes those of deleted keys everywhere, in three
 * steps (§3.1 of the paper): <ol> <li>All acceptors accept the tombstone, so none has an older value. <li>All raise
 * their floor to its ballot, so none accepts an older value that is still in flight. <li>Each removes the register,
 * unless it was used meanwhile. </ol> It stays within one epoch, and removes nothing while an acceptor is down.
 */
public final class TombstoneSweep {
    private final ProposerRuntime world;
    private final Rounds rounds;
    private final Configuration configuration;
    private final AcceptorId acceptor;
    private final Duration age;
    private final Runnable ended;
    private final long id;
    private long outbid;

    /** @param age the minimum age for removal, which also loses the history that shows whether a retry took effect */
    public TombstoneSweep(ProposerRuntime world, AcceptorId acceptor, Duration age, Runnable ended) {
        this.world = world;
        this.rounds = new Rounds(world);
        this.configuration = world.configuration();
        this.acceptor = acceptor;
        this.age = age;
        this.ended = ended;
        this.id = world.nextLong();
    }

    public void start() {
        sweep(KeyRange.ALL);
    }

    private void sweep(KeyRange range) {
        world.send(new Request.Envelope(configuration.epoch(), acceptor, new Request.ListKeys(range)), response -> {
            if (response instanceof Response.Keys(List<Response.Key> keys, boolean more)) {
                Runnable next =
                        more ? () -> sweep(KeyRange.from(keys.getLast().key().successor())) : ended;
                Gather.<Response.Key, Optional<Request.Remove>>all(
                        keys.stream().filter(this::isGarbage).toList(),
                        this::spread,
                        spread ->
                                remove(spread.stream().flatMap(Optional::stream).toList(), next));
            } else {
                ended.run();
            }
        });
    }

    /** The ballot is from another clock, and may be far ahead. At worst, a retry then ends as unknown. */
    private boolean isGarbage(Response.Key key) {
        return !key.present()
                && Math.abs(world.unixMillis() - new Timestamp(key.promised().time()).unixMillis()) >= age.toMillis();
    }

    private void spread(Response.Key key, Consumer<Optional<Request.Remove>> then) {
        long now = Timestamp.of(world.unixMillis(), 0).bits();
        Ballot ballot = new Ballot(
                configuration.epoch(),
                Math.max(now, Math.max(outbid, key.promised().time()) + 1),
                id);
        rounds.run(configuration, new Request.Prepare(key.key(), ballot), Round::isConclusive, promised -> {
            if (!promised.isConclusive()) {
                promised.conflict()
                        .ifPresent(conflict ->
                                outbid = Math.max(outbid, conflict.promised().time()));
                then.accept(Optional.empty());
                return;
            }
            RegisterState state = promised.newest();
            rounds.run(
                    configuration,
                    new Request.Accept(key.key(), ballot, state, ballot),
                    Round::hasAll,
                    accepted -> then.accept(
                            accepted.hasAll() && !state.content().isPresent()
                                    ? Optional.of(new Request.Remove(key.key(), ballot))
                                    : Optional.empty()));
        });
    }

    private void remove(List<Request.Remove> removals, Runnable next) {
        if (removals.isEmpty()) {
            next.run();
            return;
        }
        Ballot floor = removals.stream().map(Request.Remove::ballot).reduce(Ballot.NONE, Ballot::max);
        rounds.run(configuration, new Request.RaiseFloor(floor), Round::hasAll, raised -> {
            if (raised.hasAll()) {
                removals.forEach(removal -> rounds.run(configuration, removal, Round::hasAll, _ -> {}));
            }
            next.run();
        });
    }
}
