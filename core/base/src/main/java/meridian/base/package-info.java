/** Basic types and ports that all other modules share. Nothing here uses the network. */
@NullMarked
package meridian.base;

import org.jspecify.annotations.NullMarked;
