/** Checkers of recorded histories. */
@NullMarked
package meridian.testkit.check;

import org.jspecify.annotations.NullMarked;
