/** What goes wrong: faults of processes, links, disks and clocks, and who causes them. */
@NullMarked
package meridian.chaos.fault;

import org.jspecify.annotations.NullMarked;
