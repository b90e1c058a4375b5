/**
 * Kafka's process, its settings, and the node's calls to it. {@link meridian.kafka.broker.Broker} is the only class that starts and stops
 * Kafka's broker and controller.
 */
@NullMarked
package meridian.kafka.broker;

import org.jspecify.annotations.NullMarked;
