/** {@code meridian sql}. */
@NullMarked
package meridian.postgres.command;

import org.jspecify.annotations.NullMarked;
