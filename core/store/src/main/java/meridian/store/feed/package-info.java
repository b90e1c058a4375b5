/** Reads a range of keys and then its changes, page by page. */
@NullMarked
package meridian.store.feed;

import org.jspecify.annotations.NullMarked;
