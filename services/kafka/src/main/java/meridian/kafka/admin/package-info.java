/** Serves topics, queues and consumer groups in the administration API, and measures the groups' lag. */
@NullMarked
package meridian.kafka.admin;

import org.jspecify.annotations.NullMarked;
