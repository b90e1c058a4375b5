/** Development and CI: the commands {@code dev} and {@code env}. */
@NullMarked
package meridian.cli.dev;

import org.jspecify.annotations.NullMarked;
