/** Deterministic simulations of the store: scenarios, clients and checkers. */
@NullMarked
package meridian.store.simulation;

import org.jspecify.annotations.NullMarked;
