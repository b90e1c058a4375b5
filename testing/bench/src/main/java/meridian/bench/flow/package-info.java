/** A pipeline beside plain Flink. */
@NullMarked
package meridian.bench.flow;

import org.jspecify.annotations.NullMarked;
