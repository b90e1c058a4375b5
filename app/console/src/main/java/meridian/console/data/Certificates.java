package meridian.console.data;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import meridian.command.ApiCall;
import meridian.component.NodeReport;
import meridian.console.cluster.NodeQueries;
import meridian.server.Json;

/** Lists the certificates of all nodes. */
public record Certificates(NodeReport report) {
    public static final ApiCall<ApiCall.None, Certificate[]> LIST =
            ApiCall.of("GET certificates", "Lists the certificates of the nodes that respond.", Certificate[].class);

    /** Topic of the node query. */
    public static final String ABOUT = "certificates";

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** @param ends in Unix milliseconds */
    public record Certificate(String node, String file, String subject, long ends) {}

    /** Returns this node's certificates. */
    public JsonNode publish() {
        return Json.tree(report.certificates().stream()
                .map(each -> new Certificate("", each.file(), each.subject(), each.expiresMillis()))
                .toList());
    }

    public static Certificate[] list(NodeQueries nodes) {
        return nodes.forPage(ABOUT, Json.object(), TIMEOUT).entrySet().stream()
                .flatMap(node -> node.getValue()
                        .valueStream()
                        .map(each -> new Certificate(
                                node.getKey(),
                                each.path("file").asText(),
                                each.path("subject").asText(),
                                each.path("ends").asLong())))
                .toArray(Certificate[]::new);
    }
}
