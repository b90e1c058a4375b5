/** The DNS server. */
@NullMarked
package meridian.registry.dns;

import org.jspecify.annotations.NullMarked;
