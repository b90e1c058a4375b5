/** Delayed messages: they wait in a separate topic, and are moved when they are due. */
@NullMarked
package meridian.kafka.delay;

import org.jspecify.annotations.NullMarked;
