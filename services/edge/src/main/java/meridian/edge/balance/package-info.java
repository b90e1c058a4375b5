/** Load balancing. Nothing here knows sockets or HTTP, and nothing blocks. */
@NullMarked
package meridian.edge.balance;

import org.jspecify.annotations.NullMarked;
