/** Faults of processes, links, disks and clocks, and their injector. */
@NullMarked
package meridian.chaos.fault;

import org.jspecify.annotations.NullMarked;
