/** Authentication, access rules and rate limits. Nothing here blocks an event loop. */
@NullMarked
package meridian.edge.guard;

import org.jspecify.annotations.NullMarked;
