/** The cache next to Valkey. */
@NullMarked
package meridian.bench.cache;

import org.jspecify.annotations.NullMarked;
