package meridian.component;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.function.Function;

/**
 * A component's page in the console, and its row in the overview. The page's source is {@code src/main/web/page.tsx}.
 *
 * @param name in the page's address
 * @param visibleWith a user sees the page with a permission of one of these kinds; empty if all users see it
 * @param headline computed from the {@link ComponentStatus#details} of the nodes that run the component
 */
public record ConsolePage(
        String name, String title, List<String> visibleWith, Function<List<JsonNode>, Headline> headline) {
    /** @param metric such as "12 partitions" */
    public record Headline(String metric, String text) {
        public static final Headline NONE = new Headline("", "");
    }

    public static long sum(List<JsonNode> details, String field) {
        return details.stream().mapToLong(each -> each.path(field).asLong()).sum();
    }
}
