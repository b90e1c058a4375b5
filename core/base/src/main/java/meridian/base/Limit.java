package meridian.base;

/** A limit with its configuration name, so that an error shows which setting to change. */
public record Limit(String name, long max) {
    public Limit {
        if (max <= 0) {
            throw new IllegalArgumentException(name + " is " + max + ": it must be greater than 0");
        }
    }

    public boolean allows(long value) {
        return value <= max;
    }

    /** The error message for a value over the limit. */
    public String exceeded(long value) {
        return value + " exceeds the limit " + name + " of " + max;
    }
}
