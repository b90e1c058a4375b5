/** Routing and request rewriting. Nothing here connects to origins. */
@NullMarked
package meridian.edge.route;

import org.jspecify.annotations.NullMarked;
