/** Service registration and discovery. */
@NullMarked
package meridian.client.registry;

import org.jspecify.annotations.NullMarked;
