package meridian.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import meridian.server.config.Fields;

/** A kind of resource whose spec is stored as the user wrote it, because another parser reads it. */
public abstract class EmbeddedKind<T> extends ResourceKind<EmbeddedFile, T> {
    protected EmbeddedKind(String plural, String noun, String permission, Class<T> status) {
        super(plural, noun, permission, status);
    }

    /** Removes the key {@code name} from the schema of a file of its own. */
    protected static ObjectNode withoutName(ObjectNode schema) {
        schema.withObjectProperty("properties").remove("name");
        schema.withArray("required").removeIf(key -> key.asText().equals("name"));
        return schema;
    }

    @Override
    public abstract EmbeddedFile parse(Declaration declaration);

    @Override
    public abstract ObjectNode schema();

    @Override
    protected final EmbeddedFile read(Fields fields, Declaration declaration) {
        return parse(declaration);
    }
}
