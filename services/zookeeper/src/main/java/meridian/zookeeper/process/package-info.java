/** The code of ZooKeeper's process: its client port, and its connections to other servers. */
@NullMarked
package meridian.zookeeper.process;

import org.jspecify.annotations.NullMarked;
