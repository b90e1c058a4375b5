/** The workload and checker of the cache. */
@NullMarked
package meridian.chaos.load.cache;

import org.jspecify.annotations.NullMarked;
