/** The runtime whose processes run on the nodes' own machines. */
@NullMarked
package meridian.run.local;

import org.jspecify.annotations.NullMarked;
