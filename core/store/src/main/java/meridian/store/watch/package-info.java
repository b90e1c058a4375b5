/** Dispatches applied changes to watchers. */
@NullMarked
package meridian.store.watch;

import org.jspecify.annotations.NullMarked;
