/** What is stored about releases and runs. */
@NullMarked
package meridian.deploy.state;

import org.jspecify.annotations.NullMarked;
