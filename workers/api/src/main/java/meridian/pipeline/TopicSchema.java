package meridian.pipeline;

import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * Describes where the Avro or Protobuf schema of a topic is.
 *
 * @param message the name of a Protobuf message; empty for the first one
 */
public record TopicSchema(Origin origin, String message) implements Serializable {
    public sealed interface Origin extends Serializable {}

    /** All messages have the schema in this object, and no prefix. */
    public record File(Location location) implements Origin {}

    /** Each message begins with the id of its schema in a registry that has Confluent's API. */
    public record Registry(String connection) implements Origin {}

    static Optional<TopicSchema> read(Fields parent) {
        return parent.optionalGroup(
                "schema",
                fields -> new TopicSchema(
                        origin(fields),
                        fields.optional("message", Kinds.TEXT, "The Protobuf message. Default: the first one.")
                                .orElse("")),
                "The schema of a topic in Avro or Protobuf.");
    }

    private static Origin origin(Fields fields) {
        return Syntax.<Origin>oneOf(
                fields,
                "file and registry",
                new Registry(""),
                List.of(
                        fields.optional("file", Location.KIND, "An .avsc or .proto file in a bucket.")
                                .map(File::new),
                        fields.optional("registry", Syntax.NAME, "The HTTP connection of a schema registry.")
                                .map(Registry::new)));
    }
}
