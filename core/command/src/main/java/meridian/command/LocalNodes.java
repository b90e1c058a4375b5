package meridian.command;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Command mixin with the options that select local nodes. */
public interface LocalNodes {
    /**
     * Fetches a page such as {@code /status} from each node's admin port.
     *
     * @return the responses by node ID; empty for nodes that are down or time out
     * @throws Failure if there are no nodes
     */
    Map<String, Optional<JsonNode>> request(String page, Duration timeout);
}
