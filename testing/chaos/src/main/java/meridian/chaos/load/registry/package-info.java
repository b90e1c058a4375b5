/** The workload for the service registry and the failure detector. */
@NullMarked
package meridian.chaos.load.registry;

import org.jspecify.annotations.NullMarked;
