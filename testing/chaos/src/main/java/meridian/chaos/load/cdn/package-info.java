/** The workload of the gateway's HTTP cache. */
@NullMarked
package meridian.chaos.load.cdn;

import org.jspecify.annotations.NullMarked;
