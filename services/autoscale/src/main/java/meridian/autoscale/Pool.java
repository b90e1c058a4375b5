package meridian.autoscale;

import org.jspecify.annotations.Nullable;

/**
 * A target in one region. Each action of a controller is conditional on this row, and each write raises its token.
 *
 * @param controller a node, or empty
 * @param desired null until the first decision
 * @param decisions how many there have been
 */
record Pool(
        String controller,
        long token,
        boolean paused,
        @Nullable Integer desired,
        long decisions) {
    static final Pool NEW = new Pool("", 0, false, null, 0);

    Pool controlledBy(String node) {
        return new Pool(node, token, paused, desired, decisions);
    }

    Pool withPaused(boolean next) {
        return new Pool(controller, token, next, desired, decisions);
    }

    Pool decided(int size) {
        return new Pool(controller, token, paused, size, decisions + 1);
    }

    /**
     * Increments the fencing token. With the time as a floor, the tokens of a target that was deleted and created again
     * continue to grow.
     */
    Pool withNextToken(long unixMillis) {
        return new Pool(controller, Math.max(token + 1, unixMillis), paused, desired, decisions);
    }
}
