/** A node's replicas: opens those that the catalogue gives it, and reconciles the Raft groups that it leads. */
@NullMarked
package meridian.spaces.replica;

import org.jspecify.annotations.NullMarked;
