/** The request model for routes, guards and balancers, and the gateway's local replies. */
@NullMarked
package meridian.edge.request;

import org.jspecify.annotations.NullMarked;
