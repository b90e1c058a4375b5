/** Keyspaces in replication groups of their own, and where their replicas and leaders are. */
@NullMarked
package meridian.spaces;

import org.jspecify.annotations.NullMarked;
