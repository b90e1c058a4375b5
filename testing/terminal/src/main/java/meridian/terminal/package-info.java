/** Runs the {@code meridian} command in a test's process. Start with {@link meridian.terminal.ClusterCommands}. */
@NullMarked
package meridian.terminal;

import org.jspecify.annotations.NullMarked;
