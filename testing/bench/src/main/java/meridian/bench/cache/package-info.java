/** The cache next to Redis. */
@NullMarked
package meridian.bench.cache;

import org.jspecify.annotations.NullMarked;
