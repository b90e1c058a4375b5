/** Application files: comparing one with the cluster, applying it, and exporting it. */
@NullMarked
package meridian.node.application;

import org.jspecify.annotations.NullMarked;
