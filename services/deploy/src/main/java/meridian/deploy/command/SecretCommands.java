package meridian.deploy.command;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.Output;
import meridian.command.RemoteCommand;
import meridian.command.Text;
import meridian.command.Waiting;
import meridian.deploy.DeployApi;
import meridian.node.application.ApplicationApi;
import meridian.node.application.RunFollower;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code meridian secret}. */
public final class SecretCommands {
    private SecretCommands() {}

    public static CommandEntry group() {
        return CommandEntry.group(
                "secret",
                "Manages the secrets of applications.",
                () -> List.of(
                        CommandEntry.of("list", () -> new ListAll()),
                        CommandEntry.of("set", () -> new SetOne()),
                        CommandEntry.of("show", () -> new ShowOne()),
                        CommandEntry.of("delete", () -> new DeleteOne())));
    }

    private abstract static class OfApplication extends RemoteCommand {
        @Option(names = "--app", paramLabel = "NAME", required = true, description = "The application.")
        String application = "";
    }

    @Command(
            description = "Lists secrets, without their values.",
            footer = {"", "Examples:", "  meridian secret list --app shop"})
    private static final class ListAll extends RemoteCommand {
        @Option(
                names = "--app",
                paramLabel = "NAME",
                description = "Only of this application, which need not have been applied yet.")
        private @Nullable String application;

        @Mixin
        private final Output output = new Output(screen);

        @Override
        protected void run(ClusterConnection cluster) {
            Stream<String> applications = application != null
                    ? Stream.of(application)
                    : Stream.of(ApplicationApi.LIST.send(cluster))
                            .map(ApplicationApi.Application::name)
                            .sorted();
            output.table(
                    "APPLICATION NAME SET-AT AUTHOR USED-BY",
                    applications
                            .flatMap(name -> Stream.of(DeployApi.SECRETS.send(cluster, name)))
                            .toList(),
                    each -> List.of(
                            each.application(),
                            each.name(),
                            AppText.time(each.millis()),
                            AppText.user(each.author()),
                            String.join(" ", each.usedBy())));
        }
    }

    @Command(
            description = "Sets a secret from a prompt or from standard input, and restarts its users in turn.",
            footer = {
                "",
                "Examples:",
                "  meridian secret set STRIPE_KEY --app shop",
                "  meridian secret set SIGNING_KEY --app shop < key.pem"
            })
    private static final class SetOne extends OfApplication {
        @Parameters(paramLabel = "NAME", description = "The name of its variable.")
        private String name = "";

        @Mixin
        private final Waiting waiting = new Waiting();

        @Override
        protected void run(ClusterConnection cluster) {
            String value =
                    context.passwords().secret("Value of " + Text.printable(name) + ": ", DeployApi.SECRET_BYTES_MAX);
            boolean restarts = DeployApi.SET_SECRET.send(cluster, new DeployApi.NewSecret(application, name, value));
            screen.print("Set secret \"" + name + "\".");
            if (!restarts
                    && Stream.of(ApplicationApi.LIST.send(cluster))
                            .noneMatch(each -> each.name().equals(application))) {
                screen.remark("There is no application \"" + application + "\" yet; the secret is kept for it.");
            }
            if (restarts && !waiting.isSkipped()) {
                var _ = waiting.follow(
                        () -> DeployApi.STATUS.send(cluster, application),
                        status -> Optional.of(status.reason()).filter(_ -> status.state() == DeployApi.State.DEPLOYING),
                        RunFollower.TIMEOUT,
                        screen);
                int newest = DeployApi.RELEASES.send(cluster, application)[0].number();
                AppCommands.report(
                        application,
                        DeployApi.RELEASE.send(cluster, new DeployApi.ReleaseNumber(application, newest)),
                        screen);
            }
        }
    }

    @Command(
            description = "Prints a generated secret, such as a first password.",
            footer = {"", "Examples:", "  meridian secret show ADMIN_PASSWORD --app wiki"})
    private static final class ShowOne extends OfApplication {
        @Parameters(paramLabel = "NAME", description = "The name of its variable.")
        private String name = "";

        @Mixin
        private final Output output = new Output(screen);

        @Override
        protected void run(ClusterConnection cluster) {
            String value = DeployApi.SHOW_SECRET.send(cluster, new DeployApi.SecretName(application, name));
            output.print(() -> value, () -> screen.print(value));
        }
    }

    @Command(
            description = "Deletes a secret that nothing uses.",
            footer = {"", "Examples:", "  meridian secret delete STRIPE_KEY --app shop"})
    private static final class DeleteOne extends OfApplication {
        @Parameters(paramLabel = "NAME", description = "The name of its variable.")
        private String name = "";

        @Override
        protected void run(ClusterConnection cluster) {
            DeployApi.DELETE_SECRET.send(cluster, new DeployApi.SecretName(application, name));
            screen.print("Deleted secret \"" + name + "\".");
        }
    }
}
