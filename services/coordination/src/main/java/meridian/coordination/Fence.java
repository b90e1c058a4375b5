package meridian.coordination;

/**
 * A fencing token: greater than that of every earlier acquisition of the same lock. It is the create revision of the
 * holder's key, so a transaction can compare it, and the write of a holder that has lost the lock is not applied.
 */
public record Fence(long revision) implements Comparable<Fence> {
    @Override
    public int compareTo(Fence other) {
        return Long.compare(revision, other.revision);
    }
}
