/** The gateway: a reverse proxy and load balancer. */
@NullMarked
package meridian.edge;

import org.jspecify.annotations.NullMarked;
