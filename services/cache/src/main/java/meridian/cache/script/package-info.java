/** Lua scripting, with the libraries that Redis provides. */
@NullMarked
package meridian.cache.script;

import org.jspecify.annotations.NullMarked;
