/** The workload for ZooKeeper. */
@NullMarked
package meridian.chaos.load.zookeeper;

import org.jspecify.annotations.NullMarked;
