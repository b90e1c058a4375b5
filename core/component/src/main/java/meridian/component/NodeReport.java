package meridian.component;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;

/** What the node knows of itself, for components that tell others. */
public interface NodeReport {
    /** What {@code meridian status} is made of. */
    ObjectNode status();

    /** Can other machines do at its port for clients what this one can, without a login? */
    boolean isOpen();

    /** In the order in which they start. */
    List<Component<?>> components();

    /** Its configuration, key by key in the order of the guide. */
    List<Setting> settings();

    /** The certificates it shows. */
    List<Certificate> certificates();

    /**
     * @param key with its sections, such as {@code raft.heartbeat}
     * @param given as it stands in the file, if it does
     * @param fallback what holds otherwise, as it would stand there
     */
    record Setting(String key, Optional<Given> given, String fallback, String meaning) {}

    /** @param line of the file, from 1 */
    record Given(String text, int line) {}

    record Certificate(String file, String subject, long endsMillis) {}
}
