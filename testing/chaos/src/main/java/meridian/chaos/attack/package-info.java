/**
 * People who can reach a node's ports and have no login: what they try, and what ordinary clients notice of it. The attacks
 * come from an address of their own, as the limits count by address.
 */
@NullMarked
package meridian.chaos.attack;

import org.jspecify.annotations.NullMarked;
