/** Copies spaces into a backup at one revision, and loads them from it. */
@NullMarked
package meridian.spaces.backup;

import org.jspecify.annotations.NullMarked;
