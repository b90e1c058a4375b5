/** The drivers, which observe and change the size of a workload. */
@NullMarked
package meridian.autoscale.driver;

import org.jspecify.annotations.NullMarked;
