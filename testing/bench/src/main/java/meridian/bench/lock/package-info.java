/** Locks and elections next to etcd and ZooKeeper. */
@NullMarked
package meridian.bench.lock;

import org.jspecify.annotations.NullMarked;
