/** Metric history, which each node keeps in a fixed-size file. */
@NullMarked
package meridian.console.history;

import org.jspecify.annotations.NullMarked;
