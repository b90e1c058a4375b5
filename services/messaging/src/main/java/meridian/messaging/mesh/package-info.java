/** Subscriptions and messages between nodes. */
@NullMarked
package meridian.messaging.mesh;

import org.jspecify.annotations.NullMarked;
