/** Changes of the catalog. Nodes exchange them as JSON under their class names, which must not change. */
@NullMarked
package meridian.registry.write;

import org.jspecify.annotations.NullMarked;
