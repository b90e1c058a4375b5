/** The master key and the data key that it encrypts. */
@NullMarked
package meridian.server.encryption;

import org.jspecify.annotations.NullMarked;
