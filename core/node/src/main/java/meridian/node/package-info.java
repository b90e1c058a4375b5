/** One node: configuration, data folder, transport, store and admin port. It starts the components that it is given. */
@NullMarked
package meridian.node;

import org.jspecify.annotations.NullMarked;
