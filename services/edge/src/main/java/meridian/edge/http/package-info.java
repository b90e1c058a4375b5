/** HTTP/1.1 and HTTP/2 wire formats, and the rules that prevent request smuggling. */
@NullMarked
package meridian.edge.http;

import org.jspecify.annotations.NullMarked;
