/** Commands for topics and consumer groups. They use Kafka's own clients, as programs do. */
@NullMarked
package meridian.kafka.command;

import org.jspecify.annotations.NullMarked;
