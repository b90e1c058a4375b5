/** Clocks and time servers next to chrony. */
@NullMarked
package meridian.bench.time;

import org.jspecify.annotations.NullMarked;
