/**
 * Test infrastructure: seeds and properties, simulated ports, a simulated replica group, history checkers. Nothing here
 * runs in production.
 */
@NullMarked
package meridian.testkit;

import org.jspecify.annotations.NullMarked;
