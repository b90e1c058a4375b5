/**
 * Building blocks of {@code meridian} commands: output, connections and exit codes. A command lives in the {@code
 * command} folder of the module that it concerns.
 */
@NullMarked
package meridian.command;

import org.jspecify.annotations.NullMarked;
