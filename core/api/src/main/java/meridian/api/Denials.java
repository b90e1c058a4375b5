package meridian.api;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.access.AccessProblem;
import meridian.access.Authorizer;
import meridian.access.Permission;
import meridian.access.Permission.Action;
import meridian.base.Bytes;
import meridian.base.Formats;
import meridian.server.config.Kind;

/** Says why a user may not do something, in the words of {@code meridian role grant}. Each result is empty if the user may. */
public final class Denials {
    private Denials() {}

    /** Names the missing grants. */
    public static Optional<String> of(Authorizer user, List<Permission> needed) {
        // A role has one grant per name, so the advice must not be to grant read and then write.
        Map<List<?>, Permission> merged = new LinkedHashMap<>();
        needed.forEach(each -> merged.merge(List.of(each.kind(), each.range()), each, Denials::covering));
        List<String> missing = merged.values().stream()
                .filter(each -> (each.action() == Action.READ_WRITE
                                ? Stream.of(Action.READ, Action.WRITE)
                                : Stream.of(each.action()))
                        .anyMatch(action ->
                                user.use(each.kind(), action, each.range()).isPresent()))
                .map(each -> "`" + Kind.written(each.action()).replace("-", "") + " "
                        + (each.isForAll() ? "''" : each.name().toUtf8())
                        + (each.isPrefix() || each.isForAll() ? " --prefix" : "") + " --on " + each.kind() + "`")
                .distinct()
                .toList();
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("Permission denied: a role must grant " + Formats.list(missing) + ".");
    }

    public static Optional<String> of(Authorizer user, String kind, Action action, String name) {
        return of(user, List.of(Permission.on(kind, action, Bytes.utf8(name))));
    }

    public static Optional<String> ofRoot(Authorizer user) {
        return user.admin().map(_ -> "Permission denied: this requires the root role.");
    }

    /**
     * Returns the message for {@link Authorizer#owner}.
     *
     * @param subject a singular noun phrase, such as "the process driver"
     */
    public static Optional<String> ofOwner(Authorizer user, String subject) {
        return user.owner()
                .map(problem -> "Permission denied: " + subject + " requires "
                        + (problem == AccessProblem.OWNER_REQUIRED ? AccessProblem.OWNERS_SECRET : "the root role."));
    }

    private static Permission covering(Permission one, Permission other) {
        Action both = one.action() == Action.ADMIN || other.action() == Action.ADMIN ? Action.ADMIN : Action.READ_WRITE;
        return one.action() == other.action() ? one : new Permission(one.kind(), both, one.name(), one.end());
    }
}
