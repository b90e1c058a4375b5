/** The repairs of Apache Ratis. {@link meridian.raft.patch.RatisPatches} explains them. */
@NullMarked
package meridian.raft.patch;

import org.jspecify.annotations.NullMarked;
