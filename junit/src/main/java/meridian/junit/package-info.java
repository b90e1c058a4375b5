/** A JUnit extension that runs Meridian for tests. */
@NullMarked
package meridian.junit;

import org.jspecify.annotations.NullMarked;
