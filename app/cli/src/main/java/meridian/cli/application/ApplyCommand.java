package meridian.cli.application;

import java.nio.file.Path;
import meridian.api.LocalFiles;
import meridian.api.ResourceKind;
import meridian.cli.ConfigProblems;
import meridian.cli.local.Installation;
import meridian.command.ApiCall;
import meridian.command.ApiFailure;
import meridian.command.ClusterConnection;
import meridian.command.CommandContext;
import meridian.command.Failure;
import meridian.command.InputFile;
import meridian.command.RemoteCommand;
import meridian.command.Text;
import meridian.command.Waiting;
import meridian.component.Component;
import meridian.node.application.ApplicationApi;
import meridian.node.application.RunFollower;
import meridian.server.config.InvalidConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        description = "Deploys an application, with its resources, from one file.",
        footer = {
            "",
            "It fails unless the release becomes healthy.",
            "The cluster continues if this command ends.",
            "",
            "Examples:",
            "  meridian apply -f shop.yaml",
            "  meridian apply shop.yaml --delete-data"
        })
public final class ApplyCommand extends RemoteCommand {

    @Mixin
    private final InputFile file = new InputFile();

    @Option(names = "--delete-data", description = "Also delete resources with data that the file no longer has.")
    private boolean deleteData;

    @Option(names = "--overwrite", description = "Also adopt existing resources whose settings differ from the file.")
    private boolean overwrite;

    @Option(
            names = "--dev",
            description =
                    "For the node of `meridian dev`: ignore the file's placement, and set its secrets from the environment.")
    private boolean singleNode;

    @Mixin
    private final Waiting waiting = new Waiting();

    /** Sends a request about a file, and reports the file's problems with its name. */
    static <Q, R> R send(ClusterConnection cluster, ApiCall<Q, R> call, Q request, Path file) {
        try {
            return call.send(cluster.waiting(RunFollower.TIMEOUT), request);
        } catch (ApiFailure e) {
            if (e.error().problems().isEmpty()) {
                throw e;
            }
            String problems = ConfigProblems.describe(
                    file, new InvalidConfigException(e.error().problems()));
            throw new Failure(Text.printableLines(problems) + "\nNothing was changed.", e);
        }
    }

    /** Returns the text for the cluster, which names uploads in place of local files. */
    static String upload(CommandContext context, String text, LocalFiles files) {
        String result = text;
        for (Component<?> component : Installation.of(context).components()) {
            for (ResourceKind<?, ?> kind : component.resources()) {
                result = kind.upload(result, files);
            }
        }
        return result;
    }

    @Override
    protected void run(ClusterConnection cluster) {
        String text = upload(
                context,
                read(file.path()),
                new LocalFiles(
                        file.path(),
                        cluster,
                        screen,
                        true,
                        name -> context.passwords().environment().apply(name).filter(_ -> singleNode)));
        ApplicationApi.Apply request = new ApplicationApi.Apply(text, deleteData, overwrite, singleNode);
        RunFollower run =
                new RunFollower(cluster, () -> send(cluster, ApplicationApi.APPLY, request, file.path()), screen);
        if (run.follow(waiting)) {
            screen.print("Application \"" + run.application() + "\" is up to date.");
        }
    }
}
