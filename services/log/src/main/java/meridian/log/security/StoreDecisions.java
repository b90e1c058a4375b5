package meridian.log.security;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.access.AuditEntry;
import meridian.access.AuditTrail;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.component.AccessControl;
import meridian.component.Grant;
import meridian.store.GroupControl;
import meridian.store.Reply;

/** Decides by the accounts in the store. */
public record StoreDecisions(GroupControl group, AccessControl access, AuditTrail audit) implements Decisions {
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** Kafka does not tell from where. */
    private static final String FROM = "kafka";

    @Override
    public boolean isUser(String name, String secret) {
        return !name.isEmpty() && access.login(name, secret, FROM).join().isPresent();
    }

    @Override
    public Optional<Boolean> may(Who who, String kind, Permission.Action action, String name) {
        return answer(group.store().as(caller(who)).accounts().mayUse(kind, action, Bytes.utf8(name)))
                .flatMap(reply -> switch (reply) {
                    case Reply.Done<Boolean> _ -> Optional.of(true);
                    case Reply.Refused<Boolean> _ -> Optional.of(false);
                    // As if nobody led.
                    default -> Optional.empty();
                });
    }

    private static Caller caller(Who who) {
        if (!who.user().isEmpty()) {
            return new Caller.Certified(who.user());
        }
        return who.local() ? Caller.NOBODY : Caller.STRANGER;
    }

    private static <T> Optional<T> answer(CompletableFuture<T> future) {
        try {
            return Optional.of(future.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException | TimeoutException _) {
            return Optional.empty();
        }
    }

    @Override
    public void refused(AuditEntry entry) {
        audit.record(entry);
    }

    @Override
    public List<Grant> grants() {
        return Grant.all(group.access());
    }
}
