package meridian.cli.application;

import java.nio.file.Path;
import meridian.command.ClusterConnection;
import meridian.command.Text;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        description = "Shows what `apply` would change.",
        footer = {"", "It prints nothing if the cluster matches the file.", "", "Examples:", "  meridian diff shop.yaml"
        })
public final class DiffCommand extends ApplicationCommand {
    @Parameters(paramLabel = "FILE", description = "The application file, or - for standard input.")
    private Path file = Path.of("");

    @Override
    protected void run(ClusterConnection cluster) {
        ApplyPlan plan = plan(cluster, file, false);
        for (ResourceChange<?> change : plan.changes()) {
            if (plan.adopts(change)) {
                screen.print("Adopt " + change.label());
            }
            if (change.isNeeded()) {
                screen.print(change.verb() + " " + change.label()
                        + (change.deletesData() ? " (only with --delete-data)" : ""));
                change.difference().stream().map(Text::printable).forEach(screen::print);
            }
        }
    }
}
