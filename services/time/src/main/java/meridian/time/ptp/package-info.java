/**
 * The Precision Time Protocol (IEEE 1588-2019, default profile, end-to-end delays, over UDP and IPv4) without I/O:
 * messages, the best master clock algorithm, and the port of an ordinary clock.
 */
@NullMarked
package meridian.time.ptp;

import org.jspecify.annotations.NullMarked;
