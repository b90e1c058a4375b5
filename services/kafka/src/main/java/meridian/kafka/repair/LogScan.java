package meridian.kafka.repair;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link LogReader} has found, and whether that is damage.
 *
 * @param end the offset after the last valid batch
 * @param flaw the first place that is not valid
 * @param afterGap the last batch of the log, if offsets are missing right before it
 */
record LogScan(long end, @Nullable Flaw flaw, @Nullable Flaw afterGap) {
    enum Kind {
        /** A batch is unreadable, and nothing valid follows it. Any crash can leave that. */
        TORN,
        /** A batch is unreadable, and the log continues. A power loss can leave that in a topic without fsync. */
        UNREADABLE,
        /** No crash explains it. */
        WRONG
    }

    /**
     * @param segment its base offset
     * @param position in bytes; the log is valid before it
     */
    record Flaw(Kind kind, long segment, long position, String reason) {
        /** Returns a flaw that leaves all existing segments valid. */
        static Flaw atEnd(String reason) {
            return new Flaw(Kind.WRONG, Long.MAX_VALUE, 0, reason);
        }

        @Override
        public String toString() {
            return segment == Long.MAX_VALUE ? reason : reason + " at byte " + position + " of segment " + segment;
        }
    }

    /**
     * What the broker has recorded about a log, up to a minute before it stopped.
     *
     * @param flushed the log was on disk up to this offset
     * @param committed the log was committed up to this offset
     * @param isSynced whether each append is flushed, so that committed messages are on disk
     */
    record Recorded(long flushed, long committed, boolean isSynced) {
        long durable() {
            return isSynced ? Math.max(flushed, committed) : flushed;
        }
    }

    /** Returns the damage, unless a crash explains all that was found. */
    Optional<Flaw> damage(Recorded recorded) {
        boolean isShort = end < recorded.durable();
        if (flaw != null) {
            boolean isOfCrash = flaw.kind == Kind.TORN || (flaw.kind == Kind.UNREADABLE && !recorded.isSynced);
            return isOfCrash && !isShort ? Optional.empty() : Optional.of(flaw);
        }
        // No checksum covers a batch's offset, and the last batch has no successor that could contradict it. Gaps are
        // normal in compacted and restored topics, but rarely there, and then a recorded offset confirms them.
        if (afterGap != null && end != recorded.flushed && end != recorded.committed) {
            return Optional.of(afterGap);
        }
        if (isShort) {
            return Optional.of(Flaw.atEnd("the log ends at offset " + end + " instead of " + recorded.durable()));
        }
        return Optional.empty();
    }
}
