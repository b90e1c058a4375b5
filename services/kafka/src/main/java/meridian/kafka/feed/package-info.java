/** What happens in the store, sent to topics: each change once, in order. */
@NullMarked
package meridian.kafka.feed;

import org.jspecify.annotations.NullMarked;
