/** Keyspaces with their own replication groups, and the placement of their replicas and leaders. */
@NullMarked
package meridian.spaces;

import org.jspecify.annotations.NullMarked;
