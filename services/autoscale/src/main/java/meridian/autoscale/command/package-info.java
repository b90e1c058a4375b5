/** {@code meridian scale}. */
@NullMarked
package meridian.autoscale.command;

import org.jspecify.annotations.NullMarked;
