/** {@code meridian query} and {@code meridian model}. */
@NullMarked
package meridian.query.command;

import org.jspecify.annotations.NullMarked;
