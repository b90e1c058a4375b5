/** The administration API: what components declare for it, and the endpoints, commands and OpenAPI document that are derived from that. */
@NullMarked
package meridian.api;

import org.jspecify.annotations.NullMarked;
