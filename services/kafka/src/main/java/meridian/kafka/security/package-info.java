/** What the broker asks about who calls and what they may. Kafka makes these objects, by the names of their classes. */
@NullMarked
package meridian.kafka.security;

import org.jspecify.annotations.NullMarked;
