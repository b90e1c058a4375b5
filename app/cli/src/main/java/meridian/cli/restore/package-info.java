/** Reads snapshot files and restores data folders from them. */
@NullMarked
package meridian.cli.restore;

import org.jspecify.annotations.NullMarked;
