/** The broker's authentication and authorization plug-ins. Kafka instantiates them by class name. */
@NullMarked
package meridian.kafka.security;

import org.jspecify.annotations.NullMarked;
