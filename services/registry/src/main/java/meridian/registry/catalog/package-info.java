/** The registry's data, as an immutable snapshot. Rows are stored as JSON under their class names, which must not change. */
@NullMarked
package meridian.registry.catalog;

import org.jspecify.annotations.NullMarked;
