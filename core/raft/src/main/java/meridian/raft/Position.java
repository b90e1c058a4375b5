package meridian.raft;

/** A log position: term and index. */
public record Position(long term, long index) {
    /** Before the first entry. */
    public static final Position START = new Position(0, -1);
}
