/** {@code meridian zk}. */
@NullMarked
package meridian.zookeeper.command;

import org.jspecify.annotations.NullMarked;
