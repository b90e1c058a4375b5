/** Checks Ratis' log files for damage before they are opened. */
@NullMarked
package meridian.raft.log;

import org.jspecify.annotations.NullMarked;
