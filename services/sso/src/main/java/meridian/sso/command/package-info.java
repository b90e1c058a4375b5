/** The commands {@code login}, {@code logout} and {@code sso}. */
@NullMarked
package meridian.sso.command;

import org.jspecify.annotations.NullMarked;
