/** Bridges to Kafka topics and to the gateway. */
@NullMarked
package meridian.messaging.bridge;

import org.jspecify.annotations.NullMarked;
