/**
 * Locks and elections as recipes over the store's transactions, leases and watches. Start with {@link
 * meridian.coordination.Coordination}.
 *
 * <p>It has no state of its own: lock holders are recorded in keys that any client of the store can read, in the layout
 * of etcd's clients, so that theirs and ours share the same queue.
 */
@NullMarked
package meridian.coordination;

import org.jspecify.annotations.NullMarked;
