/** NTP client and server. */
@NullMarked
package meridian.time.ntp;

import org.jspecify.annotations.NullMarked;
