/** Messages that are to arrive later: they wait in a topic of their own, and are moved when they are due. */
@NullMarked
package meridian.kafka.delay;

import org.jspecify.annotations.NullMarked;
