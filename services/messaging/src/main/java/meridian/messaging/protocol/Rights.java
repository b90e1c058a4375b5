package meridian.messaging.protocol;

import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.access.Permission.Action;
import meridian.messaging.route.Broker;
import meridian.messaging.route.Router;
import meridian.messaging.route.Subject;

/**
 * A user's permissions on subjects. Inboxes need no grant, so that request-reply works without one that would expose
 * everybody's replies: their names are random, and each belongs to the user who subscribed to it first.
 */
public final class Rights {
    public static final String KIND = "subject";

    private final Authorizer user;
    private final String name;
    private final boolean unlimited;

    Rights(Broker broker, Caller caller) {
        this.user = broker.node().access().authorizer(caller);
        this.name = Caller.nameOf(caller);
        this.unlimited = user.isUnlimited();
    }

    /** A pattern needs all subjects that begin as it does. */
    public static Permission needed(Action action, Subject pattern) {
        return pattern.prefix()
                .map(prefix -> Permission.below(KIND, action, prefix))
                .orElseGet(() -> Permission.on(KIND, action, pattern.bytes()));
    }

    String name() {
        return name;
    }

    boolean isUnlimited() {
        return unlimited;
    }

    boolean mayConnect() {
        return user.login().isEmpty() && user.hasAny(KIND);
    }

    boolean mayPublish(Subject subject) {
        return unlimited
                || subject.text().startsWith(Subject.INBOX)
                || user.use(KIND, Action.WRITE, subject.bytes()).isEmpty();
    }

    boolean maySubscribe(Subject pattern, Router router) {
        return unlimited
                || pattern.inbox()
                        .filter(inbox -> !router.isInboxOfAnother(inbox, name))
                        .isPresent()
                || user.use(KIND, Action.READ, needed(Action.READ, pattern).range())
                        .isEmpty();
    }
}
