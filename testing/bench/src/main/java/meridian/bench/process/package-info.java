/** The processes that are measured: starts them, looks into them, and cleans up after them. */
@NullMarked
package meridian.bench.process;

import org.jspecify.annotations.NullMarked;
