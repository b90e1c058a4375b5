package meridian.log.security;

import java.util.List;
import java.util.Optional;
import meridian.access.AuditEntry;
import meridian.access.Permission;
import meridian.component.Grant;

/** What the broker asks its node about those who call. It may be another process that answers. */
public interface Decisions {
    List<String> KINDS =
            List.of(RoleAuthorizer.TOPIC, RoleAuthorizer.GROUP, RoleAuthorizer.TRANSACTION, RoleAuthorizer.CLUSTER);

    /** @param secret a password, or a token */
    boolean isUser(String name, String secret);

    /** Nothing if it cannot be found out now. */
    Optional<Boolean> may(Who who, String kind, Permission.Action action, String name);

    void refused(AuditEntry entry);

    /** All that users are granted by their roles. */
    List<Grant> grants();

    /**
     * Who calls.
     *
     * @param user whom a login or a certificate names; empty for nobody
     * @param local from the same machine?
     */
    record Who(String user, boolean local) {}
}
