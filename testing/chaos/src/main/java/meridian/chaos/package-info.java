/**
 * Chaos tests with real processes: starts nodes as a user would; kills, pauses, partitions and corrupts them under
 * load; and checks the clients' histories.
 */
@NullMarked
package meridian.chaos;

import org.jspecify.annotations.NullMarked;
