/** {@code meridian member invite} and {@code meridian join}: a new node's certificate and configuration for a token. */
@NullMarked
package meridian.cli.join;

import org.jspecify.annotations.NullMarked;
