/** The NATS client protocol over TCP, WebSocket and UDP. */
@NullMarked
package meridian.messaging.protocol;

import org.jspecify.annotations.NullMarked;
