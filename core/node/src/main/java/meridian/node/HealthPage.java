package meridian.node;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import meridian.component.HealthCheck;
import meridian.server.HttpAnswer;
import meridian.server.HttpPage;
import meridian.server.HttpQuestion;

/** Whether the node is healthy, worded as etcd does. */
record HealthPage(HealthCheck check) implements HttpPage {
    @Override
    public HttpAnswer answer(HttpQuestion question) {
        Optional<String> trouble = check.trouble().join();
        ObjectNode page = JsonNodeFactory.instance.objectNode();
        trouble.ifPresentOrElse(
                reason -> page.put("health", "false").put("reason", reason), () -> page.put("health", "true"));
        return HttpAnswer.json(trouble.isPresent() ? HttpAnswer.UNAVAILABLE : HttpAnswer.OK, page);
    }
}
