package meridian.postgres.failover;

/**
 * The end of a replica's WAL. The primary of an epoch writes the timeline of that number, and has all commits acknowledged before.
 * So a replica has each acknowledged commit whose position is not greater than its own.
 */
public record Position(long timeline, long lsn) implements Comparable<Position> {
    public static final Position UNKNOWN = new Position(0, 0);

    /** Parses PostgreSQL's notation, such as {@code 0/3000060}. */
    public static long parseLsn(String text) {
        String[] halves = text.split("/", 2);
        return (Long.parseLong(halves[0], 16) << Integer.SIZE) | Long.parseLong(halves[1], 16);
    }

    public String lsnText() {
        return "%X/%X".formatted(lsn >>> Integer.SIZE, (int) lsn);
    }

    public boolean isBefore(Position other) {
        return compareTo(other) < 0;
    }

    public boolean isKnown() {
        return timeline > 0;
    }

    @Override
    public int compareTo(Position other) {
        return timeline == other.timeline ? Long.compare(lsn, other.lsn) : Long.compare(timeline, other.timeline);
    }
}
