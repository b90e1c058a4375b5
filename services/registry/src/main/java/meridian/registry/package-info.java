/** The service registry as a component. */
@NullMarked
package meridian.registry;

import org.jspecify.annotations.NullMarked;
