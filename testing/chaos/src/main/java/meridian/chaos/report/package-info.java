/** The report of a run: tables, a chart, a folder. */
@NullMarked
package meridian.chaos.report;

import org.jspecify.annotations.NullMarked;
