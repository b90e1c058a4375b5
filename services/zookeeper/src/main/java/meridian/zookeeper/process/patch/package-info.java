/** The changes to ZooKeeper's server. {@code docs/patches.md} gives the reason for each patch. */
@NullMarked
package meridian.zookeeper.process.patch;

import org.jspecify.annotations.NullMarked;
