package meridian.component.api;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.LinkedHashMap;
import java.util.Map;
import meridian.server.config.YamlTree;

/** The settings of a resource that also has a file of its own, without the key {@code name}. */
public record EmbeddedFile(@JsonValue Map<String, Object> settings) {
    private static final String NAME = "name";

    public static EmbeddedFile of(Declaration declaration) {

        return new EmbeddedFile(declaration.settings());
    }

    public static EmbeddedFile parse(String text) {
        Map<String, Object> settings = new YamlTree(text).content();
        settings.remove(NAME);
        return new EmbeddedFile(settings);
    }

    /** The key is appended, so that the others keep their lines. */
    public EmbeddedFile withDefault(String key, Object value) {
        Map<String, Object> more = new LinkedHashMap<>(settings);
        more.putIfAbsent(key, value);
        return new EmbeddedFile(more);
    }

    public String text(String name) {
        return YamlTree.write(withDefault(NAME, name).settings);
    }
}
