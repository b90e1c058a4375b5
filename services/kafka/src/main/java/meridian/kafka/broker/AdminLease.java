package meridian.kafka.broker;

import java.time.Duration;
import org.apache.kafka.clients.admin.Admin;

/** Closes a client at once. {@link Admin#close()} would wait for the calls that an interrupted job has abandoned. */
public record AdminLease(Admin admin) implements AutoCloseable {
    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
