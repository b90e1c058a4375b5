/** HTTP/1.1 with bodies of any size, for code that blocks. */
@NullMarked
package meridian.server.streaming;

import org.jspecify.annotations.NullMarked;
