/** The benchmark of messaging. */
@NullMarked
package meridian.bench.messaging;

import org.jspecify.annotations.NullMarked;
