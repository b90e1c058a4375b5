/** What a node and its telemetry worker exchange. The searches and their results are also those of the administration API. */
@NullMarked
package meridian.telemetry.api;

import org.jspecify.annotations.NullMarked;
