/** Services: named sets of endpoints, with their health and limits. Requests are proxied elsewhere. */
@NullMarked
package meridian.edge.service;

import org.jspecify.annotations.NullMarked;
