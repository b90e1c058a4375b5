/** Node-to-node transport: one connection per pair, multiplexing many services. */
@NullMarked
package meridian.net;

import org.jspecify.annotations.NullMarked;
