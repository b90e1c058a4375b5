package meridian.sso.command;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import meridian.api.ResourceCommands;
import meridian.command.ApiCommand;
import meridian.command.CommandEntry;
import meridian.command.Text;
import meridian.server.Json;
import meridian.server.config.YamlText;
import meridian.sso.ProviderKind;
import meridian.sso.SsoApi;

/** Lists the commands of single sign-on. */
public final class SsoCommands {
    private SsoCommands() {}

    public static List<CommandEntry> all() {
        return List.of(
                CommandEntry.of("login", () -> new LoginCommand()),
                CommandEntry.of("logout", () -> new LogoutCommand()),
                CommandEntry.group(
                                "sso",
                                "Manages single sign-on.",
                                () -> List.of(
                                        CommandEntry.group(
                                                "provider", "Manages identity providers.", SsoCommands::providers),
                                        CommandEntry.group(
                                                "session",
                                                "Lists and ends the sessions of people.",
                                                SsoCommands::sessions)))
                        .suggestedFor("oidc"));
    }

    private static List<CommandEntry> providers() {
        return new ResourceCommands<>(ProviderKind.KIND, "sso provider", "company")
                .examples("create", "-f company.yaml")
                .table(
                        "NAME ISSUER CLIENT-ID AUDIENCE PROBLEM",
                        item -> List.of(
                                item.name(),
                                item.setting("issuer"),
                                item.setting("client-id"),
                                item.setting("audience"),
                                Text.oneLine(item.observed().problem())))
                .details((item, screen) ->
                        screen.print(YamlText.write(Json.tree(item)).strip()))
                .with();
    }

    private static List<CommandEntry> sessions() {
        return List.of(
                ApiCommand.table(
                        "list",
                        SsoApi.SESSIONS,
                        "sso session list",
                        "USER PROVIDER AT ROLES ENDS",
                        each -> List.of(
                                each.user(),
                                each.provider(),
                                each.origin().isEmpty() ? "cluster" : each.origin(),
                                String.join(",", each.roles()),
                                time(each.endsMillis()))),
                ApiCommand.change(
                        "delete",
                        SsoApi.END,
                        "sso session delete anna@example.org",
                        user -> "Ended the sessions of " + user + "."));
    }

    static Instant time(long unixMillis) {
        return Instant.ofEpochMilli(unixMillis).truncatedTo(ChronoUnit.SECONDS);
    }
}
