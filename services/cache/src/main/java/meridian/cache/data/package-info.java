/** The cache's memory-efficient data structures. Used by one thread. */
@NullMarked
package meridian.cache.data;

import org.jspecify.annotations.NullMarked;
