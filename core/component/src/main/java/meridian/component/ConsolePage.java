package meridian.component;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import meridian.server.Json;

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

    /** Creates a page whose headline is computed from the record that the component passes to {@link ComponentStatus#withDetails}. */
    public <D extends Record> ConsolePage(
            String name,
            String title,
            List<String> visibleWith,
            Class<D> details,
            Function<List<D>, Headline> headline) {
        this(
                name,
                title,
                visibleWith,
                nodes -> headline.apply(nodes.stream()
                        .filter(each -> !each.isEmpty())
                        .map(each -> Json.MAPPER.convertValue(each, details))
                        .toList()));
    }

    public static <D> long sum(List<D> nodes, ToLongFunction<D> field) {
        return nodes.stream().mapToLong(field).sum();
    }

    public static <D> long max(List<D> nodes, ToLongFunction<D> field) {
        return nodes.stream().mapToLong(field).max().orElse(0);
    }
}
