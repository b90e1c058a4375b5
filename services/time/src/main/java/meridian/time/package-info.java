/**
 * Time with error bounds. Polls NTP servers, maintains the interval that contains the true time, and serves clients.
 * Never sets or steers the machine's clock.
 */
@NullMarked
package meridian.time;

import org.jspecify.annotations.NullMarked;
