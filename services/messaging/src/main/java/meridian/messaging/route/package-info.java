/** Subjects, subscriptions, and the choice of a message's receivers. Confined to the messaging thread. */
@NullMarked
package meridian.messaging.route;

import org.jspecify.annotations.NullMarked;
