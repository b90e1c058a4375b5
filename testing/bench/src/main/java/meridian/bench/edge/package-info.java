/** The gateway next to others. */
@NullMarked
package meridian.bench.edge;

import org.jspecify.annotations.NullMarked;
