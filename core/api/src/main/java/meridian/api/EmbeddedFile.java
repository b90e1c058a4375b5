package meridian.api;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.Set;
import meridian.server.Json;
import meridian.server.config.Tree;
import meridian.server.config.YamlText;

/** The settings of a resource that also has a file of its own, without the key {@code name}. */
public record EmbeddedFile(Tree settings) {
    private static final String NAME = "name";

    /** Parses a stored {@link #text}. */
    public static EmbeddedFile parse(String text) {
        return new EmbeddedFile(YamlText.parseUntrusted(text).without(Set.of(NAME)));
    }

    @JsonValue
    public JsonNode json() {
        return settings.json();
    }

    public EmbeddedFile withDefault(String key, Object value) {
        return settings.get(key).isNothing() ? new EmbeddedFile(settings.with(key, Json.tree(value))) : this;
    }

    /** Returns the settings as those of a file of its own. */
    public EmbeddedFile named(String name) {
        return withDefault(NAME, name);
    }

    /**
     * Returns the text to store.
     *
     * @throws InvalidConfigException if it is too long to be parsed again
     */
    public String text() {
        return YamlText.requireParsable(
                YamlText.write(json()), "these settings, as they are stored with one value per line, are");
    }
}
