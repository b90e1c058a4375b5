/** Real nodes in a test's process. Start with {@link meridian.testcluster.TestCluster}. */
@NullMarked
package meridian.testcluster;

import org.jspecify.annotations.NullMarked;
