/** A node's copy of the catalog, and the path of a write through the leader. */
@NullMarked
package meridian.registry.replica;

import org.jspecify.annotations.NullMarked;
