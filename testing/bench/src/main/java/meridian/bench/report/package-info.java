/** Results, their comparison, and reports. */
@NullMarked
package meridian.bench.report;

import org.jspecify.annotations.NullMarked;
