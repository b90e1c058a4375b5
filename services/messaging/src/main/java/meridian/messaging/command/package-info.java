/** {@code meridian message}. */
@NullMarked
package meridian.messaging.command;

import org.jspecify.annotations.NullMarked;
