/** The cache on several nodes: one owns it, the others pass their clients on to it and keep copies. */
@NullMarked
package meridian.cache.cluster;

import org.jspecify.annotations.NullMarked;
