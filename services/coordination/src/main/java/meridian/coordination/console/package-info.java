/** The data of the console's page Locks. */
@NullMarked
package meridian.coordination.console;

import org.jspecify.annotations.NullMarked;
