/** Console pages for cluster data: keys, locks, accounts, audit logs, settings. */
@NullMarked
package meridian.console.data;

import org.jspecify.annotations.NullMarked;
