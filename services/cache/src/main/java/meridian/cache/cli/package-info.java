/** The commands {@code meridian cache …}. */
@NullMarked
package meridian.cache.cli;

import org.jspecify.annotations.NullMarked;
