/** Confines the child processes of a node with Landlock and cgroups. See decision 64. */
@NullMarked
package meridian.server.sandbox;

import org.jspecify.annotations.NullMarked;
