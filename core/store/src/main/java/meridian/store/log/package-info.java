/** The commands in the store's log, their results, and the binary formats of both. */
@NullMarked
package meridian.store.log;

import org.jspecify.annotations.NullMarked;
