/** What the worker's other packages share. */
@NullMarked
package meridian.worker.common;

import org.jspecify.annotations.NullMarked;
