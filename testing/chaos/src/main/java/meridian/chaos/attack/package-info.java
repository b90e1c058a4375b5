/**
 * Unauthenticated attacks on a node's ports, and their effect on ordinary clients. The attacks use their own source
 * address, since limits count by address.
 */
@NullMarked
package meridian.chaos.attack;

import org.jspecify.annotations.NullMarked;
