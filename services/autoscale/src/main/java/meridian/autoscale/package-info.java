/** Autoscaling: a controller for each target and region, and the operations on targets. */
@NullMarked
package meridian.autoscale;

import org.jspecify.annotations.NullMarked;
