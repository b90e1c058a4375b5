/** Consul's HTTP API. */
@NullMarked
package meridian.registry.http;

import org.jspecify.annotations.NullMarked;
