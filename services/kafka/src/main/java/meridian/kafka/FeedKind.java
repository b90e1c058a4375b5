package meridian.kafka;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Optional;
import meridian.api.Declaration;
import meridian.api.ResourceKind;
import meridian.paxos.Content;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import meridian.spaces.Spaces;

/** Change feeds as resources of the administration API. A feed's name is {@code TOPIC}, or {@code TOPIC@SPACE} outside the default space. */
public final class FeedKind extends ResourceKind<FeedKind.Spec, FeedKind.Route> {
    public static final FeedKind KIND = new FeedKind();

    public record Spec(@JsonInclude String fromKeys) {}

    /** The two parts of a feed's name. */
    public record Route(String topic, String space) {
        public static Route of(String name) {
            String[] parts = name.split("@", 2);
            return new Route(parts[0], parts.length > 1 ? parts[1] : Spaces.DEFAULT);
        }

        public String name() {
            return space.equals(Spaces.DEFAULT) ? topic : topic + "@" + space;
        }
    }

    private FeedKind() {
        super("change-feeds", "change feed", "", Route.class);
    }

    @Override
    public Content content() {
        return Content.STATELESS;
    }

    @Override
    protected Spec read(Fields fields, Declaration declaration) {
        return new Spec(fields.required("from-keys", Kinds.TEXT, "The prefix of the keys."));
    }

    @Override
    public Optional<String> nameProblem(String name) {
        Route route = Route.of(name);
        return route.name().equals(name)
                ? TopicKind.KIND.nameProblem(route.topic)
                : Optional.of("leave out the default space");
    }
}
