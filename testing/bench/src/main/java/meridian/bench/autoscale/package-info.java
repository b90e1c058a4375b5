/** The benchmark of autoscaling. */
@NullMarked
package meridian.bench.autoscale;

import org.jspecify.annotations.NullMarked;
