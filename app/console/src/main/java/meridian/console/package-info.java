/** Back end of the web console on each node; the front end is in {@code src/main/web}. */
@NullMarked
package meridian.console;

import org.jspecify.annotations.NullMarked;
