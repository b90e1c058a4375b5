/** The benchmark of large data, from its load to its deletion. */
@NullMarked
package meridian.bench.volume;

import org.jspecify.annotations.NullMarked;
