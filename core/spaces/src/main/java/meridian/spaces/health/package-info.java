/** What the nodes report about their replicas, and the fault tolerance that follows from it. */
@NullMarked
package meridian.spaces.health;

import org.jspecify.annotations.NullMarked;
