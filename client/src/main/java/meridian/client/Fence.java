package meridian.client;

/**
 * A fencing token: greater for each acquisition under a name. A resource should reject tokens smaller than one it has
 * seen, since a paused holder may not know that it has lost the hold.
 *
 * @param number the create revision of the holder's key
 */
public record Fence(long number) implements Comparable<Fence> {
    @Override
    public int compareTo(Fence other) {
        return Long.compare(number, other.number);
    }
}
