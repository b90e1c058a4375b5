/** Change feeds from the store to topics: each change exactly once, in order. */
@NullMarked
package meridian.kafka.feed;

import org.jspecify.annotations.NullMarked;
