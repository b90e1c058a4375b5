/** Compares replicas, and rebuilds those that are damaged. */
@NullMarked
package meridian.spaces.repair;

import org.jspecify.annotations.NullMarked;
