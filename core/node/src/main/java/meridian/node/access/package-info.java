/** Users, roles and API tokens in the administration API. */
@NullMarked
package meridian.node.access;

import org.jspecify.annotations.NullMarked;
