/** Messaging for NATS clients. One thread of its own runs all connections and the routing. */
@NullMarked
package meridian.messaging;

import org.jspecify.annotations.NullMarked;
