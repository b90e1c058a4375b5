/** Health checks. */
@NullMarked
package meridian.registry.check;

import org.jspecify.annotations.NullMarked;
