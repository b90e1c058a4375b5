package meridian.cli.application;

import java.util.Optional;
import java.util.stream.Stream;
import meridian.api.LocalFiles;
import meridian.command.ClusterConnection;
import meridian.command.InputFile;
import meridian.command.Output;
import meridian.command.RemoteCommand;
import meridian.command.Text;
import meridian.node.application.ApplicationApi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        description = "Shows what `apply` would change.",
        footer = {
            "",
            "It prints nothing if the cluster matches the file.",
            "",
            "Examples:",
            "  meridian diff -f shop.yaml"
        })
public final class DiffCommand extends RemoteCommand {
    @Mixin
    private final InputFile file = new InputFile();

    @Mixin
    private final Output output = new Output(screen);

    @Override
    protected void run(ClusterConnection cluster) {
        ApplicationApi.Difference[] all = ApplyCommand.send(
                cluster,
                ApplicationApi.DIFF,
                new ApplicationApi.File(ApplyCommand.upload(
                        context,
                        read(file.path()),
                        new LocalFiles(file.path(), cluster, screen, false, _ -> Optional.empty()))),
                file.path());
        output.print(
                () -> all,
                () -> Stream.of(all)
                        .flatMap(ApplicationApi.Difference::lines)
                        .map(Text::printable)
                        .forEach(screen::print));
    }
}
