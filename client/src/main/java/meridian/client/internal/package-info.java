/** The client's internals: connections, retries, and wait queues. Not public API: it may change at any time. */
@NullMarked
package meridian.client.internal;

import org.jspecify.annotations.NullMarked;
