/** The list of components, and the main classes that run the command line and a node with them. */
@NullMarked
package meridian.main;

import org.jspecify.annotations.NullMarked;
