/** One node's view of the cluster, and the health summary, problems and events derived from it. */
@NullMarked
package meridian.console.cluster;

import org.jspecify.annotations.NullMarked;
