/**
 * Apache Kafka's own broker and controller in a supervised process. {@link meridian.kafka.Broker} is the only class that starts and stops
 * them.
 */
@NullMarked
package meridian.kafka;

import org.jspecify.annotations.NullMarked;
