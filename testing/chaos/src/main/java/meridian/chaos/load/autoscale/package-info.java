/** The workload of autoscaling. */
@NullMarked
package meridian.chaos.load.autoscale;

import org.jspecify.annotations.NullMarked;
