/**
 * Machine-level faults within our own namespaces: power loss, full and stalled disks, packet loss, CPU starvation,
 * wrong clocks.
 */
@NullMarked
package meridian.chaos.host;

import org.jspecify.annotations.NullMarked;
