package meridian.cache.data;

/** A stream entry ID: a time in milliseconds and a sequence number, both unsigned. */
public record StreamId(long millis, long number) implements Comparable<StreamId> {
    public static final StreamId MIN = new StreamId(0, 0);
    public static final StreamId MAX = new StreamId(-1, -1);

    @Override
    public int compareTo(StreamId other) {
        int byTime = Long.compareUnsigned(millis, other.millis);
        return byTime != 0 ? byTime : Long.compareUnsigned(number, other.number);
    }

    /** The next possible ID. */
    public StreamId next() {
        return number == -1 ? new StreamId(millis + 1, 0) : new StreamId(millis, number + 1);
    }

    public StreamId previous() {
        return number == 0 ? new StreamId(millis - 1, -1) : new StreamId(millis, number - 1);
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(number);
    }
}
