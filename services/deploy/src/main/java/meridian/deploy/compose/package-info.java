/** Converts a Compose file into an application file. */
@NullMarked
package meridian.deploy.compose;

import org.jspecify.annotations.NullMarked;
