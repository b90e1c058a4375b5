package meridian.coordination;

import static meridian.coordination.CoordinationFixture.bytes;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.coordination.Past.Life;
import meridian.coordination.RecipeNotes.Reported;
import meridian.store.KeyValue;

/**
 * Checks the results of one read-write lock's users against its queue's history: an exclusive holder is alone, and no
 * request overtakes an earlier conflicting one.
 */
final class ReadWriteChecker {
    private static final Bytes SHARED = bytes("meridian:shared");
    private static final Bytes BOTH = bytes("meridian:both");

    private final Past past;
    private final List<Life> queue;
    private final List<Reported> notified;

    /** @param prefix the prefix of the queue's keys */
    ReadWriteChecker(Past past, Bytes prefix, List<Reported> notified) {
        this.past = past;
        this.queue = past.lives(prefix, Bytes.EMPTY);
        this.notified = List.copyOf(notified);
    }

    /** Throws on a violation. */
    void require() {
        requireExclusiveHoldsDoNotOverlap();
        notified.forEach(this::requireHadIt);
        notified.forEach(this::requireItsTurn);
    }

    private void requireExclusiveHoldsDoNotOverlap() {
        for (Reported alone : notified.stream().filter(it -> !it.shared()).toList()) {
            for (Reported other : notified) {
                boolean isSame = alone.key().equals(other.key()) && alone.fence() == other.fence();
                Past.require(
                        isSame || end(alone) <= other.header() || end(other) <= alone.header(),
                        "one has it alone while another holds it: %s, %s",
                        alone,
                        other);
            }
        }
    }

    /** The first revision after the grant at which its key no longer had that side. */
    private long end(Reported hold) {
        for (Map.Entry<Long, Optional<KeyValue>> change :
                past.from(hold.key(), hold.header() + 1).entrySet()) {
            if (!has(hold, change.getValue().map(KeyValue::value))) {
                return change.getKey();
            }
        }
        return Long.MAX_VALUE;
    }

    private static boolean has(Reported hold, Optional<Bytes> reported) {
        return hold.shared()
                ? reported.filter(it -> it.equals(SHARED) || it.equals(BOTH)).isPresent()
                : reported.filter(it -> !it.equals(SHARED)).isPresent();
    }

    private void requireHadIt(Reported hold) {
        Past.require(has(hold, past.reported(hold)), "was told to hold what it had not: %s", hold);
    }

    private void requireItsTurn(Reported hold) {
        for (Life earlier : queue) {
            Past.require(
                    earlier.begin() >= hold.fence() || !isInTheWay(earlier, hold),
                    "was let in before it was its turn: %s, behind %s",
                    hold,
                    earlier);
        }
    }

    private boolean isInTheWay(Life earlier, Reported hold) {
        boolean shares = past.at(earlier.key(), hold.header())
                .filter(it -> it.value().equals(SHARED))
                .isPresent();
        return earlier.isAliveAt(hold.header()) && !(hold.shared() && shares);
    }
}
