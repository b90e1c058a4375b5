package meridian.flow;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.access.Access;
import meridian.access.AccessChange;
import meridian.access.ApiToken;
import meridian.access.ApiTokens;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.component.NodeContext;

/**
 * The user and role as which a worker connects. With its owner's credentials instead, the owner could write the
 * checkpoints, and so run code in the worker.
 */
record ServiceAccount(NodeContext node, String name) {
    private static final Pattern TITLE = Pattern.compile("attempt (\\d{1,18})");

    private static final String PREFIX = "flow:";

    /** The attempt to which a token was issued. */
    record Holder(String pipeline, long attempt, Caller caller) {}

    static ServiceAccount of(NodeContext node, String pipeline) {
        return new ServiceAccount(node, PREFIX + pipeline);
    }

    /** Returns empty unless this is a valid token of a service account, also while access control is off. */
    static Optional<Holder> identify(NodeContext node, String secret) {
        return ApiTokens.find(secret, node.access().state())
                .map(Access.Token::content)
                .filter(token -> token.user().startsWith(PREFIX)
                        && !token.hasEnded(node.environment().clock().unixMillis()))
                .flatMap(token -> Optional.of(TITLE.matcher(token.title()))
                        .filter(Matcher::matches)
                        .map(title -> new Holder(
                                token.user().substring(PREFIX.length()),
                                Long.parseLong(title.group(1)),
                                new Caller.Token(token.user(), token.id()))));
    }

    /** Gives it exactly these permissions, and a new token. */
    ApiToken.Issued renew(Collection<Permission> permissions, long attempt) {
        Access access = node.access().state();
        if (access.role(name).isEmpty()) {
            change(new AccessChange.AddRole(name));
        }
        if (access.user(name).isEmpty()) {
            change(new AccessChange.AddUser(name, ""));
        }
        change(new AccessChange.GrantRole(name, name));
        List<Permission> granted =
                access.role(name).map(Access.Role::permissions).orElse(List.of());
        granted.stream()
                .filter(each -> !permissions.contains(each))
                .forEach(each -> change(new AccessChange.RevokePermission(name, each.kind(), each.name(), each.end())));
        permissions.stream()
                .filter(each -> !granted.contains(each))
                .forEach(each -> change(new AccessChange.GrantPermission(name, each)));
        return node.state().await(node.store().accounts().createToken(name, "attempt " + attempt, Duration.ZERO));
    }

    /** Those of this attempt and earlier ones. */
    void revokeTokens(long attempt) {
        for (Access.Token token : node.access().state().tokens().values()) {
            Matcher title = TITLE.matcher(token.content().title());
            if (token.content().user().equals(name) && title.matches() && Long.parseLong(title.group(1)) <= attempt) {
                change(new AccessChange.RevokeToken(token.content().id()));
            }
        }
    }

    void delete() {
        Access access = node.access().state();
        access.user(name).ifPresent(_ -> change(new AccessChange.DeleteUser(name)));
        access.role(name).ifPresent(_ -> change(new AccessChange.DeleteRole(name)));
    }

    private void change(AccessChange change) {
        node.state().await(node.store().accounts().change(change));
    }

    static Caller caller(ApiToken.Issued issued) {
        return new Caller.Token(issued.token().user(), issued.token().id());
    }
}
