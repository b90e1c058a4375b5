/**
 * Redis-compatible cache: its listener and node component. Commands run on a dedicated thread, so that they never block
 * other services.
 */
@NullMarked
package meridian.cache;

import org.jspecify.annotations.NullMarked;
