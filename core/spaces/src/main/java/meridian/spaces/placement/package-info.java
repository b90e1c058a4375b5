/** Decides the next catalogue: which spaces and shards exist, and which nodes vote in them. */
@NullMarked
package meridian.spaces.placement;

import org.jspecify.annotations.NullMarked;
