/**
 * Apache Kafka's own broker and controller in a supervised process. {@link meridian.log.Broker} is the only class that starts and stops
 * them.
 */
@NullMarked
package meridian.log;

import org.jspecify.annotations.NullMarked;
