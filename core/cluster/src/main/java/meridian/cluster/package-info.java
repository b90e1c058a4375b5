/** Shared services for distributed components: membership, liveness, placement, jobs, RPC and system state. */
@NullMarked
package meridian.cluster;

import org.jspecify.annotations.NullMarked;
