/** Network Time Security: authentication of NTP servers (RFC 8915). */
@NullMarked
package meridian.time.nts;

import org.jspecify.annotations.NullMarked;
