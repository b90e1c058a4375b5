/** etcd's snapshots, which are files of its database bbolt: read into a store, and written from one. */
@NullMarked
package meridian.etcd.snapshot;

import org.jspecify.annotations.NullMarked;
