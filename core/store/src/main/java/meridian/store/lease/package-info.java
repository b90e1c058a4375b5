/** Leases: their deadlines on the leader, and client requests. */
@NullMarked
package meridian.store.lease;

import org.jspecify.annotations.NullMarked;
