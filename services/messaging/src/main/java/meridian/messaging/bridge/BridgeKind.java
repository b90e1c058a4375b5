package meridian.messaging.bridge;

import java.util.Optional;
import meridian.api.Declaration;
import meridian.api.ResourceKind;
import meridian.messaging.protocol.Rights;
import meridian.messaging.route.Subject;
import meridian.paxos.Content;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** Bridges as resources of the administration API. */
public final class BridgeKind extends ResourceKind<BridgeKind.Spec, BridgeKind.State> {
    public static final BridgeKind KIND = new BridgeKind();

    /** Exactly one of the topics is set. */
    public record Spec(String subject, String toTopic, String fromTopic) {
        static Spec of(Bridge bridge) {
            return new Spec(
                    bridge.subject(), bridge.toTopic() ? bridge.topic() : "", bridge.toTopic() ? "" : bridge.topic());
        }

        Bridge bridge(String name, String owner) {
            return new Bridge(name, subject, toTopic + fromTopic, fromTopic.isEmpty(), owner);
        }
    }

    /** @param error empty if it works on all nodes */
    public record State(String owner, String error) {}

    private BridgeKind() {
        super("bridges", "bridge", Rights.KIND, State.class);
    }

    @Override
    public Content content() {
        return Content.STATELESS;
    }

    @Override
    protected Spec read(Fields fields, Declaration declaration) {
        Spec spec = new Spec(
                fields.required("subject", Kinds.TEXT, "The subject. With to-topic it may have wildcards."),
                fields.optional("to-topic", Kinds.TEXT, "Record the subject's messages in this topic.")
                        .orElse(""),
                fields.optional("from-topic", Kinds.TEXT, "Publish this topic's new messages.")
                        .orElse(""));
        Subject subject = Subject.of(spec.subject);
        fields.check(
                spec.toTopic.isEmpty() != spec.fromTopic.isEmpty(), "to-topic", "Set either to-topic or from-topic.");
        fields.check(
                spec.fromTopic.isEmpty() ? subject.isValidPattern() : subject.isValidLiteral(),
                "subject",
                "The subject is invalid. Wildcards are allowed only with to-topic.");
        return spec;
    }

    @Override
    public Optional<String> nameProblem(String name) {
        return Optional.of("a bridge's name has up to 64 letters, digits, dots, dashes and underscores")
                .filter(_ -> !name.matches("[\\w.-]{1,64}"));
    }
}
