/** The single-threaded command engine: clients, replies, transactions, blocking and notifications. */
@NullMarked
package meridian.cache.engine;

import org.jspecify.annotations.NullMarked;
