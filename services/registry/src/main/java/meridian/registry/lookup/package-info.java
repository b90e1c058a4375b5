/** Lookups that the HTTP API, DNS and the gateway share. */
@NullMarked
package meridian.registry.lookup;

import org.jspecify.annotations.NullMarked;
