package meridian.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import meridian.access.Access;
import meridian.access.ApiToken;
import meridian.api.Item;
import meridian.api.ResourceClient;
import meridian.api.ResourceCommands;
import meridian.api.TokenApi;
import meridian.command.ApiCommand;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.DurationConverter;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.command.PasswordSource;
import meridian.command.RemoteCommand;
import meridian.node.access.RoleKind;
import meridian.node.access.UserKind;
import meridian.server.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for users, roles and API tokens. */
final class AccountCommands {
    private static final String NEVER = "never";

    private AccountCommands() {}

    static List<CommandEntry> users() {
        return new ResourceCommands<>(UserKind.KIND, "user", "anna")
                .table("USER ROLES", user -> List.of(user.name(), user.setting("roles")))
                .spelling("roles", "--role")
                .prompting((_, isNew) -> isNew)
                .help("The password is prompted for, or read from " + PasswordSource.NEW + ".")
                .alias("create", "add")
                .examples("create", "", "--role reader --role writer")
                .examples("set", "--role reader")
                .with(
                        CommandEntry.of("password", () -> new Password()),
                        ApiCommand.change(
                                "grant",
                                UserKind.GRANT,
                                "user grant anna reader",
                                each -> each.name() + " has the role " + each.role() + "."),
                        ApiCommand.change(
                                "revoke",
                                UserKind.REVOKE,
                                "user revoke anna reader",
                                each -> each.name() + " no longer has the role " + each.role() + "."));
    }

    static List<CommandEntry> roles() {
        return new ResourceCommands<>(RoleKind.KIND, "role", "reader")
                .table((roles, screen) ->
                        screen.table("ROLE MAY ON NAMES", roles.stream().flatMap(AccountCommands::rows)))
                .alias("create", "add")
                .with(
                        ApiCommand.change(
                                "grant",
                                RoleKind.GRANT,
                                """
                        role grant reader read config/ --prefix
                        role grant owner readwrite orders/42
                        role grant analyst read orders- --prefix --on topic
                        role grant archive read '' --prefix --on files
                        """,
                                each -> "Granted " + each.grant() + " to role " + each.name() + "."),
                        ApiCommand.change(
                                "revoke",
                                RoleKind.REVOKE,
                                "role revoke reader config/ --prefix",
                                each -> "Revoked from " + each.name() + "."));
    }

    private static Stream<List<?>> rows(Item<?> role) {
        JsonNode grants = Objects.requireNonNullElse(role.spec(), Json.object()).path("grants");
        if (role.name().equals(Access.ROOT) || grants.isEmpty()) {
            return Stream.of(List.of(role.name(), role.name().equals(Access.ROOT) ? "everything" : "nothing", "", ""));
        }
        return grants.valueStream()
                .map(each -> new RoleKind.Grant(
                        each.path("action").asText(),
                        each.path("on").asText(),
                        each.path("resource").asText(),
                        each.path("prefix").asBoolean(),
                        each.path("end").asText()))
                .map(grant -> List.of(role.name(), grant.action(), grant.on(), grant.names()));
    }

    static List<CommandEntry> tokens() {
        return List.of(
                CommandEntry.of("create", () -> new CreateToken()),
                ApiCommand.table(
                        "list",
                        TokenApi.LIST,
                        "token list\ntoken list --of anna",
                        "ID USER NAME CREATED EXPIRES",
                        token -> List.of(
                                token.id(),
                                token.user(),
                                token.title(),
                                Instant.ofEpochMilli(token.createdMillis()),
                                expiry(token))),
                ApiCommand.change(
                                "delete", TokenApi.DELETE, "token delete 3f2a91c07d5e8b64", id -> "Revoked " + id + ".")
                        .alias("revoke"));
    }

    private static String expiry(ApiToken token) {
        return token.expiresMillis() == ApiToken.NEVER
                ? NEVER
                : Instant.ofEpochMilli(token.expiresMillis()).toString();
    }

    @Command(
            description = "Sets a user's password, which ends the user's logins.",
            footer = {"", "Examples:", "  meridian user password anna"})
    private static final class Password extends RemoteCommand {
        @Parameters(paramLabel = "NAME", description = "The user.")
        private String name = "";

        @Override
        protected void run(ClusterConnection cluster) {
            ResourceClient<UserKind.Status> users = new ResourceClient<>(UserKind.KIND, cluster);
            Item<UserKind.Status> user = users.get(name);
            ObjectNode spec = Objects.requireNonNull(user.spec(), "who sees a user sees its spec")
                    .deepCopy();
            String password = context.passwords().fresh(name);
            if (password.isEmpty()) {
                throw new Failure("The new password is empty.");
            }
            spec.put(UserKind.PASSWORD, password);
            users.update(name, spec, Objects.requireNonNullElse(user.version(), "*"), false);
            screen.print(name + " has a new password.");
        }
    }

    @Command(
            description =
                    "Creates an API token and shows it once. Users can create their own tokens, root those of any user.",
            footer = {
                "",
                "Examples:",
                "  meridian token create --user anna --name ci",
                "  meridian token create --for anna --ttl 7d --user root"
            })
    private static final class CreateToken extends RemoteCommand {
        @Option(names = "--for", paramLabel = "NAME", description = "The token's user (default: yourself).")
        private @Nullable String owner;

        @Option(names = "--name", paramLabel = "TEXT", description = "The token's display name.")
        private String title = "";

        @Option(
                names = "--ttl",
                paramLabel = "TIME",
                description = "Time to live, such as 12h, or never (default: 90d).")
        private String timeToLive = "90d";

        @Mixin
        private final Output output = new Output(screen);

        @Override
        protected void run(ClusterConnection cluster) {
            Duration life = timeToLive.equals(NEVER)
                    ? Duration.ZERO
                    : DurationConverter.parse(timeToLive)
                            .filter(Duration::isPositive)
                            .orElseThrow(() -> new Failure(
                                    "--ttl '" + timeToLive + "' is not a duration such as 12h or 90d, or never."));
            ApiToken.Issued issued =
                    TokenApi.create(cluster, owner == null ? remote.user().orElse(null) : owner, title, life);
            output.print(() -> issued, () -> {
                screen.remark(
                        "Token " + issued.token().id() + " of " + issued.token().user() + ", valid until "
                                + expiry(issued.token()) + ". It cannot be shown again:");
                screen.print(issued.secret());
            });
        }
    }
}
