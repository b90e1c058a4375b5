package meridian.console;

import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import meridian.server.HttpEndpoint;
import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * The {@code console} section.
 *
 * @param historyStep the metric sampling interval
 * @param places map coordinates by region name
 */
public record ConsoleConfig(
        boolean enabled,
        Duration historyStep,
        Map<String, Place> places,
        Optional<HttpEndpoint> webhook,
        Duration webhookDelay) {
    public static final ConsoleConfig DEFAULT = Description.defaults(ConsoleConfig::read);

    static ConsoleConfig read(Fields fields) {
        ConsoleConfig config = new ConsoleConfig(
                fields.value(
                        "enabled",
                        Kinds.YES_OR_NO,
                        "true",
                        "Serves the console, a web page about the whole cluster, on the port of `metrics.listen`."),
                fields.value(
                        "history-step",
                        Kinds.PERIOD,
                        "10s",
                        "Sampling interval of the metrics in the console's charts, stored in a 1 MiB file. The node keeps 2,160 such steps, coarser ones 8 times as long, and the coarsest 28 times as long: with 10s that is 6 hours, 2 days and 7 days."),
                fields.namedValues(
                        "places",
                        Kind.of("latitude and longitude such as 50.1, 8.7", "50.1, 8.7", Place::parse),
                        "Map coordinates of regions. Names such as `eu`, `us-west-2` or `tokyo` are built in."),
                fields.optionalGroup(
                        "webhook",
                        HttpEndpoint::read,
                        "Where the beginning and the end of each problem that `meridian doctor` shows are sent. Give it to all nodes."),
                fields.value(
                        "webhook-delay",
                        Kinds.PERIOD,
                        "1m",
                        "How long a problem must last before it is sent, and be absent before its end is."));
        fields.check(config.enabled || config.webhook.isEmpty(), "webhook", "webhook needs console.enabled");
        return config;
    }

    /** In degrees north and east. */
    public record Place(double latitude, double longitude) {
        static Place parse(String text) {
            double[] both = Arrays.stream(text.split(",", -1))
                    .mapToDouble(Double::parseDouble)
                    .toArray();
            if (both.length != 2 || !(Math.abs(both[0]) <= 90 && Math.abs(both[1]) <= 180)) {
                throw new IllegalArgumentException(text + " is not a valid coordinate");
            }
            return new Place(both[0], both[1]);
        }
    }
}
