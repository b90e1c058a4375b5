/** The sections {@code services} and {@code jobs} of an application file. */
@NullMarked
package meridian.deploy.spec;

import org.jspecify.annotations.NullMarked;
