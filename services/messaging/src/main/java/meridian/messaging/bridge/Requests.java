package meridian.messaging.bridge;

import static meridian.server.Refusal.Code.BUSY;
import static meridian.server.Refusal.Code.INVALID;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import meridian.access.Access;
import meridian.base.Bytes;
import meridian.component.Header;
import meridian.component.Subjects;
import meridian.messaging.route.Broker;
import meridian.messaging.route.Interest;
import meridian.messaging.route.Message;
import meridian.messaging.route.Subject;
import meridian.messaging.route.Subscription;
import meridian.server.Refusal;

/** Sends the requests of other components, with one inbox for all replies. */
public final class Requests implements Subjects, Subscription.Local {
    private static final int PENDING_MAX = 1_000;
    private static final int HEADERS_MAX = 100;

    private final Broker broker;
    private final Supplier<CompletableFuture<?>> start;
    private final String inbox;
    private final Map<String, CompletableFuture<Optional<Subjects.Response>>> pending = new ConcurrentHashMap<>();
    private boolean subscribed;

    /** @param start starts messaging on this node */
    public Requests(Broker broker, Supplier<CompletableFuture<?>> start) {
        this.broker = broker;
        this.start = start;
        this.inbox = Subject.INBOX + broker.randomId() + ".";
    }

    @Override
    public CompletableFuture<Optional<Subjects.Response>> request(String subject, List<Header> headers, Bytes body) {
        String reply = inbox + broker.randomId();
        Message message = Message.of(Subject.of(subject), Subject.of(reply), headers, body);
        if (!message.subject().isValidLiteral()
                || message.length() > broker.config().payloadMax()) {
            return CompletableFuture.failedFuture(
                    new Refusal(INVALID, "The subject is invalid, or the message exceeds messaging.payload-max."));
        }
        if (pending.size() >= PENDING_MAX) {
            return CompletableFuture.failedFuture(
                    new Refusal(BUSY, "Too many requests wait for a reply: try again soon."));
        }
        CompletableFuture<Optional<Subjects.Response>> response = new CompletableFuture<>();
        pending.put(reply, response);
        // A canceled request counts until it has been sent, because it takes memory until then.
        CompletableFuture<?> sent = start.get().thenCompose(_ -> broker.flow().submit(() -> send(message, response)));
        CompletableFuture.allOf(sent, response).whenComplete((_, _) -> pending.remove(reply));
        return response;
    }

    private void send(Message message, CompletableFuture<Optional<Subjects.Response>> response) {
        if (!subscribed) {
            subscribed = true;
            broker.router().add(this);
        }
        if (!response.isDone() && !broker.publish(message, null)) {
            response.complete(Optional.empty());
        }
    }

    @Override
    public Interest interest() {
        return new Interest(Subject.of(inbox + "*"), "", Access.ROOT);
    }

    @Override
    public void deliver(Message message) {
        Optional.ofNullable(pending.get(message.subject().text()))
                .ifPresent(response -> response.complete(Optional.of(new Subjects.Response(
                        message.headers().limit(HEADERS_MAX).toList(), message.payload()))));
    }
}
