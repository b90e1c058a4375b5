/** Apache Kafka's own broker and controller in a supervised process, and what a node runs beside them. */
@NullMarked
package meridian.kafka;

import org.jspecify.annotations.NullMarked;
