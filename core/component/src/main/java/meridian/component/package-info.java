/**
 * The component API: what a component adds to a node, and what the node provides. Start with {@link
 * meridian.component.Component}.
 */
@NullMarked
package meridian.component;

import org.jspecify.annotations.NullMarked;
