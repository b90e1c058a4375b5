package meridian.cli.application;

import meridian.cli.local.Installation;
import meridian.command.ClusterConnection;
import meridian.command.ExitCode;
import meridian.command.RemoteCommand;
import meridian.node.application.ApplicationApi;
import meridian.node.application.ApplicationFile;
import meridian.node.application.RunFollower;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Prints an application's file from the state of the cluster.",
        footer = {
            "",
            "Examples:",
            "  meridian export shop > shop.yaml",
            "  meridian export shop --all",
            "  meridian export --schema"
        })
public final class ExportCommand extends RemoteCommand {
    @Parameters(paramLabel = "NAME", arity = "0..1", description = "The application.")
    private String name = "";

    @Option(names = "--all", description = "Add the resources that belong to no application. NAME may be new.")
    private boolean all;

    @Option(names = "--schema", description = "Print the JSON schema of application files instead.")
    private boolean schema;

    @Override
    public Integer call() {
        if (schema) {
            screen.json(ApplicationFile.schema(Installation.of(context).components()));
            return ExitCode.OK;
        }
        return super.call();
    }

    @Override
    protected void run(ClusterConnection cluster) {
        screen.print(ApplicationApi.EXPORT
                .send(cluster.waiting(RunFollower.TIMEOUT), new ApplicationApi.Export(name, all))
                .text()
                .stripTrailing());
    }
}
