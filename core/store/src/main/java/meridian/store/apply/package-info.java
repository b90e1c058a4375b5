/** Evaluates commands and collects their changes. This code is deterministic, so that every replica gets the same result. */
@NullMarked
package meridian.store.apply;

import org.jspecify.annotations.NullMarked;
