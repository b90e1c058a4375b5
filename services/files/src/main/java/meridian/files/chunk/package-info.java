/** Chunked blob storage, replicated on three nodes. It knows nothing of objects. */
@NullMarked
package meridian.files.chunk;

import org.jspecify.annotations.NullMarked;
