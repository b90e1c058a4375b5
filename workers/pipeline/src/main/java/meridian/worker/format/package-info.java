/** Reads and writes messages in Avro and Protobuf. Start with {@link meridian.worker.format.TopicFormat}. */
@NullMarked
package meridian.worker.format;

import org.jspecify.annotations.NullMarked;
