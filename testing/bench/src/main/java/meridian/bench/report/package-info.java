/** What was measured, compared and printed. */
@NullMarked
package meridian.bench.report;

import org.jspecify.annotations.NullMarked;
