/** Routes requests to the groups that have their keys, on any node, and coordinates transactions across groups. Start at {@link meridian.store.shard.RoutedStore}. */
@NullMarked
package meridian.store.shard;

import org.jspecify.annotations.NullMarked;
