/** What components contribute to application files. */
@NullMarked
package meridian.component.application;

import org.jspecify.annotations.NullMarked;
