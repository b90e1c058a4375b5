/** All code that uses private fields of Kafka. {@code docs/patches.md} gives the reason for each patch. */
@NullMarked
package meridian.kafka.patch;

import org.jspecify.annotations.NullMarked;
