/** The process driver, and the agent that runs its instances on each node. */
@NullMarked
package meridian.autoscale.process;

import org.jspecify.annotations.NullMarked;
