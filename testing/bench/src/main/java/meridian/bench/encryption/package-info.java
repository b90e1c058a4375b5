/** The cost of encryption at rest. */
@NullMarked
package meridian.bench.encryption;

import org.jspecify.annotations.NullMarked;
