/** The service registry next to Consul. */
@NullMarked
package meridian.bench.registry;

import org.jspecify.annotations.NullMarked;
