/** Contains an architecture rule violation. */
@NullMarked
package meridian.store.canary;

import org.jspecify.annotations.NullMarked;
