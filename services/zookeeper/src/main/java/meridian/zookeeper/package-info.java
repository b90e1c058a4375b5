/** Apache ZooKeeper beside the node. {@link meridian.zookeeper.ServerProcess} is the adapter. */
@NullMarked
package meridian.zookeeper;

import org.jspecify.annotations.NullMarked;
