package meridian.files.s3;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import meridian.base.Timestamp;
import meridian.files.meta.ObjectEvent;
import meridian.s3.S3Error;
import meridian.s3.SigV4;
import meridian.s3.Xml;
import meridian.server.Json;

/**
 * Notification rule: which bucket events go to a Kafka topic.
 *
 * @param topic the last part of the configured ARN
 */
public record NotificationRule(String topic, List<String> events, String prefix, String suffix) {
    public static List<NotificationRule> parse(String document) {
        return Xml.parse(document).only("TopicConfiguration").all("TopicConfiguration").stream()
                .map(rule -> {
                    String topic =
                            rule.text("Topic").substring(rule.text("Topic").lastIndexOf(':') + 1);
                    S3Error.InvalidArgument.unless(topic.matches("[A-Za-z0-9][\\w.-]{0,248}"), "Invalid topic name.");
                    return new NotificationRule(
                            topic, rule.texts("Event"), filter(rule, "prefix"), filter(rule, "suffix"));
                })
                .toList();
    }

    private static String filter(Xml rule, String name) {
        return rule.at("Filter").at("S3Key").all("FilterRule").stream()
                .filter(each -> each.text("Name").equalsIgnoreCase(name))
                .map(each -> each.text("Value"))
                .findFirst()
                .orElse("");
    }

    public boolean wants(ObjectEvent event) {
        return event.name().key().startsWith(prefix)
                && event.name().key().endsWith(suffix)
                && events.stream().anyMatch(each -> CorsRules.matches(each, "s3:" + event.kind()));
    }

    /** In S3's event format. */
    public static String message(ObjectEvent event, long revision) {
        ObjectNode message = Json.object();
        ObjectNode s3 = message.putArray("Records")
                .addObject()
                .put("eventVersion", "2.1")
                .put("eventSource", "aws:s3")
                .put("eventName", event.kind())
                .put(
                        "eventTime",
                        Instant.ofEpochMilli(new Timestamp(revision).unixMillis())
                                .toString())
                .putObject("s3");
        s3.putObject("bucket").put("name", event.name().bucket());
        s3.putObject("object")
                .put("key", SigV4.encodePath(event.name().key()))
                .put("size", event.size())
                .put("eTag", event.etag())
                .put("versionId", event.version())
                .put("sequencer", HexFormat.of().toHexDigits(revision));
        return message.toString();
    }
}
