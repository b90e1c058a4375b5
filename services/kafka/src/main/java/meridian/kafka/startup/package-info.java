/** Answers and holds the connections that arrive before the broker is ready. */
@NullMarked
package meridian.kafka.startup;

import org.jspecify.annotations.NullMarked;
