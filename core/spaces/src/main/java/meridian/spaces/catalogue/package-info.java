/** The catalogue of spaces and their groups, and the system group that stores it. */
@NullMarked
package meridian.spaces.catalogue;

import org.jspecify.annotations.NullMarked;
