/** What somebody writes who adds a capability: all that belongs to it, in one folder. */
@NullMarked
package meridian.example;

import org.jspecify.annotations.NullMarked;
