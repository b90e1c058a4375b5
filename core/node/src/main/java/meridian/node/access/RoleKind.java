package meridian.node.access;

import static meridian.server.Refusal.Code.INVALID;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import meridian.access.Permission;
import meridian.api.Declaration;
import meridian.api.ResourceKind;
import meridian.api.ResourceKind.NoStatus;
import meridian.base.Bytes;
import meridian.command.ApiCall;
import meridian.paxos.Content;
import meridian.server.Refusal;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import org.jspecify.annotations.Nullable;

/** Roles as resources of the administration API. */
public final class RoleKind extends ResourceKind<RoleKind.Spec, ResourceKind.NoStatus> {
    public static final RoleKind KIND = new RoleKind();
    public static final ApiCall<NewGrant, Boolean> GRANT = new ApiCall<>(
            "POST roles/{name}/grant",
            "Grants a role permission to read, write or administer keys or other resources.",
            NewGrant.class,
            Boolean.class);
    public static final ApiCall<OldGrant, Boolean> REVOKE = new ApiCall<>(
            "POST roles/{name}/revoke",
            "Revokes a role's permission for exactly this name or prefix.",
            OldGrant.class,
            Boolean.class);

    private static final String ACTION = "read, write, readwrite or admin.";
    private static final String RESOURCE = "The key, or the name of the resource.";
    private static final String PREFIX = "Treat the name as a prefix, which may be empty.";
    private static final String ON = "The kind of resource, such as topic, files, cache or channel (default: keys).";

    public record Spec(List<Grant> grants) {
        public Spec {
            grants = grants.stream()
                    .distinct()
                    .sorted(Comparator.comparing(Grant::on)
                            .thenComparing(Grant::resource)
                            .thenComparing(Grant::toString))
                    .toList();
        }
    }

    /** @param end of a range that is no prefix, as etcd's clients can grant it; empty for none */
    public record Grant(String action, String on, String resource, boolean prefix, String end) {
        public static Grant of(Permission permission) {
            boolean prefix = permission.isForAll() || permission.isPrefix();
            return new Grant(
                    Kind.written(permission.action()).replace("-", ""),
                    permission.kind(),
                    permission.isForAll() ? "" : permission.name().toUtf8(),
                    prefix,
                    prefix ? "" : permission.end().toUtf8());
        }

        public Permission permission() {
            Refusal.unless(action.matches("read|write|readwrite|admin"), INVALID, "The action is " + ACTION);
            Permission.Action parsed = Permission.Action.valueOf(
                    action.replace("readwrite", "read_write").toUpperCase(Locale.ROOT));
            return prefix
                    ? Permission.below(on, parsed, Bytes.utf8(resource))
                    : new Permission(on, parsed, Bytes.utf8(resource), Bytes.utf8(end));
        }

        /** Returns the names for people, such as {@code orders-*}. */
        public String names() {
            return resource + (prefix ? "*" : end.isEmpty() ? "" : end.equals("\0") ? " and above" : " up to " + end);
        }

        @Override
        public String toString() {
            return action + " " + on + " " + names();
        }
    }

    public record NewGrant(
            String name,
            @JsonPropertyDescription(ACTION) String action,
            @JsonPropertyDescription(RESOURCE) String resource,
            @JsonPropertyDescription(PREFIX) boolean prefix,
            @JsonPropertyDescription(ON) @Nullable String on) {
        public Grant grant() {
            return new Grant(action, Objects.requireNonNullElse(on, Permission.KEYS), resource, prefix, "");
        }
    }

    public record OldGrant(
            String name,
            @JsonPropertyDescription(RESOURCE) String resource,
            @JsonPropertyDescription(PREFIX) boolean prefix,
            @JsonPropertyDescription(ON) @Nullable String on) {}

    private RoleKind() {
        super("roles", "role", "", NoStatus.class);
    }

    @Override
    public Optional<String> nameProblem(String name) {
        return AccessApi.nameProblem(name);
    }

    @Override
    public Content content() {
        return Content.STATELESS;
    }

    @Override
    protected Spec read(Fields fields, Declaration declaration) {
        return new Spec(fields.groups("grants", RoleKind::readGrant, "What its users may do."));
    }

    private static Grant readGrant(Fields fields) {
        Grant grant = new Grant(
                fields.required(
                        "action",
                        Kind.of("read, write, readwrite or admin", "read", text -> {
                            Declaration.require(text.matches("read|write|readwrite|admin"), "is no action");
                            return text;
                        }),
                        ACTION),
                fields.optional("on", Kinds.TEXT, ON).orElse(Permission.KEYS),
                fields.optional("resource", Kinds.TEXT, RESOURCE).orElse(""),
                fields.value("prefix", Kinds.YES_OR_NO, "false", PREFIX),
                fields.optional("end", Kinds.TEXT, "The first name after a range that is no prefix.")
                        .orElse(""));
        fields.check(!grant.prefix || grant.end.isEmpty(), "end", "a prefix has no end");
        return grant.prefix || grant.end.isEmpty() ? grant : Grant.of(grant.permission());
    }
}
