/**
 * Reads configuration files: reports all errors at once, each with its line, and generates the schema from the same
 * code.
 */
@NullMarked
package meridian.server.config;

import org.jspecify.annotations.NullMarked;
