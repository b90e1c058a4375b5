package meridian.run;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a container image says about itself. It is sent as JSON.
 *
 * @param reference always names this image
 * @param ports the TCP ports of its {@code EXPOSE}, in ascending order
 * @param volumes the paths of its {@code VOLUME}
 * @param check the command of its {@code HEALTHCHECK}; empty for none
 */
public record Image(String reference, List<Integer> ports, List<String> volumes, List<String> check) {
    private static final int PORT_MAX = 65_535;

    /**
     * @param configuration its object {@code config}
     * @param healthcheck its object of that name
     */
    public static Image of(String reference, JsonNode configuration, JsonNode healthcheck) {
        List<Integer> ports = namesIn(configuration.path("ExposedPorts"))
                .filter(name -> name.matches("[1-9]\\d{0,4}(/tcp)?"))
                .map(name -> Integer.valueOf(name.replace("/tcp", "")))
                .filter(port -> port <= PORT_MAX)
                .sorted()
                .toList();
        return new Image(
                reference,
                ports,
                namesIn(configuration.path("Volumes")).sorted().toList(),
                commandOf(healthcheck));
    }

    private static List<String> commandOf(JsonNode healthcheck) {
        List<String> test =
                healthcheck.path("Test").valueStream().map(JsonNode::asText).toList();
        if (test.size() < 2) {
            return List.of();
        }
        return test.getFirst().equals("CMD-SHELL")
                ? List.of("/bin/sh", "-c", test.get(1))
                : test.subList(1, test.size());
    }

    private static Stream<String> namesIn(JsonNode object) {
        return object.propertyStream().map(Map.Entry::getKey);
    }
}
