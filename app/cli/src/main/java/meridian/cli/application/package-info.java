/** The commands for application files: apply, diff and export. */
@NullMarked
package meridian.cli.application;

import org.jspecify.annotations.NullMarked;
