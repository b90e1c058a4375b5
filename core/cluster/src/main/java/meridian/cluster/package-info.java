/** What every distributed component needs: members and their liveness, placement, jobs, RPC and system state. */
@NullMarked
package meridian.cluster;

import org.jspecify.annotations.NullMarked;
