/** Starts, inspects and cleans up the measured processes. */
@NullMarked
package meridian.bench.process;

import org.jspecify.annotations.NullMarked;
