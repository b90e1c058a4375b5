/** Stores releases, rollouts and runs in the system state. */
@NullMarked
package meridian.deploy.state;

import org.jspecify.annotations.NullMarked;
