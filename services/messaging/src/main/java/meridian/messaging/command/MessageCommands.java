package meridian.messaging.command;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import meridian.api.ResourceCommands;
import meridian.base.Bytes;
import meridian.base.Formats;
import meridian.base.Machine;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.command.RemoteCommand;
import meridian.command.Text;
import meridian.component.Header;
import meridian.component.Subjects;
import meridian.messaging.MessagingApi;
import meridian.messaging.bridge.BridgeKind;
import meridian.messaging.route.Message;
import meridian.messaging.route.Subject;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code meridian message}. */
public final class MessageCommands {
    private MessageCommands() {}

    public static CommandEntry group() {
        return CommandEntry.group(
                        "message",
                        "Publishes, subscribes and sends requests, as NATS clients do.",
                        () -> List.of(
                                CommandEntry.of("pub", () -> new Publish()),
                                CommandEntry.of("sub", () -> new Subscribe()),
                                CommandEntry.of("request", () -> new Request()),
                                CommandEntry.of("reply", () -> new Respond()),
                                CommandEntry.of("top", () -> new Top()),
                                CommandEntry.group("bridge", "Connects subjects and Kafka topics.", () -> bridges())))
                .suggestedFor("nats");
    }

    private abstract static class Sender extends ClientCommand {
        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "TEXT",
                description = "The payload (default: standard input).")
        private @Nullable String text;

        @Option(names = "--header", paramLabel = "NAME=VALUE", description = "A header in ASCII; may be repeated.")
        private Map<String, String> headers = new LinkedHashMap<>();

        Message message(Subject reply) throws IOException {
            Message message = Message.of(
                    Subject.of(subject),
                    reply,
                    headers.entrySet().stream()
                            .map(each -> new Header(each.getKey(), each.getValue()))
                            .toList(),
                    text == null ? Bytes.wrap(context.input().readAllBytes()) : Bytes.utf8(text));
            if (!message.subject().isValidLiteral() || message.headers().count() < headers.size()) {
                throw new Failure("A message needs a subject without wildcards, and headers in printable ASCII.");
            }
            return message;
        }
    }

    private abstract static class Receiver extends ClientCommand {
        @Option(
                names = "--queue",
                paramLabel = "GROUP",
                description = "Share the messages with the other members of this queue group.")
        private String queue = "";

        @Option(names = "--count", paramLabel = "N", description = "Exit after this many messages.")
        private long count = Long.MAX_VALUE;

        void received(NatsClient client, Message message) throws IOException {}

        @Override
        final void run(NatsClient client) throws IOException {
            client.subscribe(subject, queue);
            screen.remark("Subscribed to " + subject + ".");
            for (long i = 0; i < count && !screen.out().checkError(); i++) {
                Message message = client.next(Duration.ZERO);
                String headers = message.headers()
                        .map(each -> " [" + each.name() + ": " + each.value() + "]")
                        .collect(Collectors.joining());
                screen.print(Text.printable(
                        message.subject() + headers + " " + message.payload().toUtf8()));
                received(client, message);
            }
            client.flush();
        }
    }

    @Command(
            description = "Publishes a message to the current subscribers.",
            footer = {"", "Examples:", "  meridian message pub orders.eu.created 42"})
    private static final class Publish extends Sender {
        @Override
        void run(NatsClient client) throws IOException {
            client.publish(message(Subject.NONE));
            client.flush();
            screen.remark("Published to " + subject + ".");
        }
    }

    @Command(
            description = "Sends a request, and prints the first reply.",
            footer = {"", "Examples:", "  meridian message request prices.get apples"})
    private static final class Request extends Sender {
        @Option(names = "--wait", paramLabel = "SECONDS", description = "How long to wait for the reply (default: 5).")
        private int seconds = 5;

        @Override
        void run(NatsClient client) throws IOException {
            String inbox = Subject.INBOX + Long.toHexString(Machine.randomness().nextLong());
            client.subscribe(inbox, "");
            client.publish(message(Subject.of(inbox)));
            Message reply;
            try {
                reply = client.next(Duration.ofSeconds(seconds));
            } catch (SocketTimeoutException e) {
                throw new Failure("No reply within " + seconds + " s.", e);
            }
            if (reply.isNoResponders()) {
                throw new Failure("No responders are available for " + subject + ".");
            }
            screen.print(Text.printableLines(reply.payload().toUtf8()));
            reply.headers()
                    .filter(each -> each.name().equals(Subjects.ERROR))
                    .findFirst()
                    .ifPresent(error -> {
                        throw new Failure("The responder reports an error: " + Text.printable(error.value()));
                    });
        }
    }

    @Command(
            description = "Prints messages. * matches one token, and > all further ones.",
            footer = {"", "Examples:", "  meridian message sub 'orders.>'"})
    private static final class Subscribe extends Receiver {}

    @Command(
            description = "Responds to requests.",
            footer = {"", "Examples:", "  meridian message reply prices.get 1.99 --queue prices"})
    private static final class Respond extends Receiver {
        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "TEXT",
                description = "The reply (default: the request's payload).")
        private @Nullable String text;

        @Override
        void received(NatsClient client, Message request) throws IOException {
            if (request.reply().isValidLiteral()) {
                client.publish(Message.of(request.reply(), text == null ? request.payload() : Bytes.utf8(text)));
            }
        }
    }

    @Command(
            description = "Shows the nodes' rates, and their busiest clients and subjects.",
            footer = {"", "Examples:", "  meridian message top"})
    private static final class Top extends RemoteCommand {
        @Mixin
        private final Output output = new Output(screen);

        @Override
        protected void run(ClusterConnection cluster) {
            List<MessagingApi.NodeStatus> nodes = List.of(MessagingApi.TOP.send(cluster));
            if (!output.isTable()) {
                output.print(nodes);
                return;
            }
            screen.table(
                    "NODE REGION CONNECTIONS SUBSCRIPTIONS IN/S OUT/S SLOW-CONSUMERS DROPPED",
                    nodes.stream()
                            .map(each -> List.of(
                                    each.node(),
                                    each.region(),
                                    each.load().connections(),
                                    each.load().subscriptions(),
                                    each.load().receivedRate(),
                                    each.load().deliveredRate(),
                                    each.load().slowConsumers(),
                                    each.load().dropped())));
            screen.print("");
            screen.table(
                    "NODE CLIENT NAME USER SUBSCRIPTIONS PENDING PUBLISHED DELIVERED",
                    nodes.stream()
                            .flatMap(node -> node.clients().stream()
                                    .map(each -> List.of(
                                            node.node(),
                                            each.address(),
                                            each.name(),
                                            each.user(),
                                            each.subscriptions(),
                                            Formats.bytes(each.pendingBytes()),
                                            each.published(),
                                            each.delivered()))));
            screen.print("");
            screen.table(
                    "NODE SUBJECT QUEUE SUBSCRIPTIONS",
                    nodes.stream()
                            .flatMap(node -> node.subjects().stream()
                                    .map(each ->
                                            List.of(node.node(), each.subject(), each.queue(), each.subscriptions()))));
        }
    }

    private static List<CommandEntry> bridges() {
        return new ResourceCommands<>(BridgeKind.KIND, "message bridge", "history")
                .table(
                        "NAME SUBJECT DIRECTION TOPIC OWNER ERROR",
                        item -> List.of(
                                item.name(),
                                item.setting("subject"),
                                item.setting("to-topic").isEmpty() ? "from" : "to",
                                item.setting("to-topic") + item.setting("from-topic"),
                                item.observed().owner(),
                                item.observed().error()))
                .help("It records a subject in a topic, or publishes a topic's new messages.")
                .examples(
                        "create",
                        "--subject 'orders.>' --to-topic orders",
                        "--subject prices.changed --from-topic prices")
                .with();
    }
}
