package meridian.time;

import java.util.OptionalLong;

/**
 * One point of the time history, in nanoseconds.
 *
 * @param unixMillis its time
 * @param offset how far the node's clock was ahead of the machine's
 * @param bound its error bound, if known
 */
public record TimePoint(long unixMillis, long offset, OptionalLong bound) {}
