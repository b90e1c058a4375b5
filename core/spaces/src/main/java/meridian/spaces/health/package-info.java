/** Collects the nodes' reports about their replicas, and derives the fault tolerance from them. */
@NullMarked
package meridian.spaces.health;

import org.jspecify.annotations.NullMarked;
