package meridian.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.command.ClusterCommand;
import meridian.command.DurationConverter;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.protocol.CreateTokenRequest;
import meridian.protocol.CreateTokenResponse;
import meridian.protocol.ListTokensRequest;
import meridian.protocol.RevokeTokenRequest;
import meridian.protocol.Token;
import meridian.server.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands for long-lived API tokens. */
final class TokenCommand {
    private static final String NEVER = "never";

    private TokenCommand() {}

    @Command(
            description =
                    "Creates an API token and shows it once. Users can create their own tokens, root those of any user.",
            footer = {
                "",
                "Examples:",
                "  meridian token create --user anna --name ci",
                "  meridian token create --for anna --ttl 7d --user root"
            })
    static final class Create extends ClusterCommand implements Runnable {
        @Option(names = "--for", paramLabel = "NAME", description = "The token's user (default: yourself).")
        private @Nullable String owner;

        @Option(names = "--name", paramLabel = "TEXT", description = "The token's display name.", defaultValue = "")
        private String title = "";

        @Option(
                names = "--ttl",
                paramLabel = "TIME",
                description = "Time to live, such as 12h or 90d, or never (default: ${DEFAULT-VALUE}).",
                defaultValue = "90d")
        private String timeToLive = "";

        @Mixin
        private final Output output = new Output(screen);

        @Override
        public void run() {
            CreateTokenRequest request = CreateTokenRequest.newBuilder()
                    .setUser(owner())
                    .setTitle(title)
                    .setTtlSeconds(span().toSeconds())
                    .build();
            CreateTokenResponse created =
                    remote.with(session -> session.access().createToken(request));
            output.print(() -> TokenCommand.json(created.getToken()).put("token", created.getSecret()), () -> {
                screen.remark("Token " + created.getToken().getId() + " of "
                        + created.getToken().getUser() + ", valid until "
                        + end(created.getToken()) + ". It cannot be shown again:");
                screen.print(created.getSecret());
            });
        }

        private String owner() {
            return Optional.ofNullable(owner)
                    .or(remote::user)
                    .orElseThrow(() ->
                            new Failure("No user given for the token: use --for NAME, or log in with --user NAME."));
        }

        private Duration span() {
            if (timeToLive.equals(NEVER)) {
                return Duration.ZERO;
            }
            return DurationConverter.parse(timeToLive)
                    .filter(Duration::isPositive)
                    .orElseThrow(() ->
                            new Failure("--ttl '" + timeToLive + "' is not a duration such as 12h or 90d, or never."));
        }
    }

    @Command(
            description = "Lists tokens, without their secrets.",
            footer = {
                "",
                "Examples:",
                "  meridian token list --user root",
                "  meridian token list --of anna --user anna"
            })
    static final class ListTokens extends ClusterCommand implements Runnable {
        @Option(names = "--of", paramLabel = "NAME", description = "Only this user's tokens (default: all, for root).")
        private String owner = "";

        @Mixin
        private final Output output = new Output(screen);

        @Override
        public void run() {
            ListTokensRequest request =
                    ListTokensRequest.newBuilder().setUser(owner).build();
            List<Token> tokens =
                    remote.with(session -> session.access().listTokens(request).getTokensList());
            output.print(
                    () -> Map.of(
                            "tokens", tokens.stream().map(TokenCommand::json).toList()),
                    () -> {
                        List<List<String>> rows = new ArrayList<>();
                        rows.add(List.of("ID", "USER", "NAME", "CREATED", "EXPIRES"));
                        tokens.forEach(token -> rows.add(List.of(
                                token.getId(),
                                token.getUser(),
                                token.getTitle(),
                                Instant.ofEpochMilli(token.getCreatedMillis()).toString(),
                                end(token))));
                        screen.table(rows);
                    });
        }
    }

    @Command(
            description = "Revokes a token on all nodes immediately.",
            footer = {"", "Examples:", "  meridian token delete 3f2a91c07d5e8b64 --user root"})
    static final class Revoke extends ClusterCommand implements Runnable {
        @Parameters(paramLabel = "ID", description = "The token ID, as listed.")
        private String id = "";

        @Override
        public void run() {
            remote.with(session -> session.access()
                    .revokeToken(RevokeTokenRequest.newBuilder().setId(id).build()));
            screen.print("Revoked " + id + ".");
        }
    }

    private static String end(Token token) {
        return token.getEndsMillis() == 0
                ? NEVER
                : Instant.ofEpochMilli(token.getEndsMillis()).toString();
    }

    private static ObjectNode json(Token token) {
        return Json.object()
                .put("id", token.getId())
                .put("user", token.getUser())
                .put("name", token.getTitle())
                .put("created", Instant.ofEpochMilli(token.getCreatedMillis()).toString())
                .put("ends", end(token));
    }
}
