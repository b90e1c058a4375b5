/** The commands {@code app} and {@code secret}. */
@NullMarked
package meridian.deploy.command;

import org.jspecify.annotations.NullMarked;
