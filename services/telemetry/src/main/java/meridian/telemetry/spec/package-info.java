/** What operators and applications configure. */
@NullMarked
package meridian.telemetry.spec;

import org.jspecify.annotations.NullMarked;
