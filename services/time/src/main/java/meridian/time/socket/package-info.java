/** Sockets with packet timestamps, from the kernel where available. */
@NullMarked
package meridian.time.socket;

import org.jspecify.annotations.NullMarked;
