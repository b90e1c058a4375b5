package meridian.cli.application;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.component.Formats;
import meridian.component.application.ApplicationApi;
import meridian.component.application.ApplyContext;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Creates or updates an application's resources from one file.",
        footer = {"", "Examples:", "  meridian apply shop.yaml", "  meridian apply shop.yaml --delete-data"})
public final class ApplyCommand extends ApplicationCommand {
    @Parameters(paramLabel = "FILE", description = "The application file, or - for standard input.")
    private Path file = Path.of("");

    @Option(names = "--delete-data", description = "Also delete resources with data that the file no longer has.")
    private boolean deleteData;

    @Option(names = "--overwrite", description = "Also adopt existing resources whose settings differ from the file.")
    private boolean overwrite;

    @Option(names = "--dev", description = "Ignore the file's placement, for the node of `meridian dev`.")
    private boolean singleNode;

    @Override
    protected void run(ClusterConnection cluster) {
        ApplyPlan plan = plan(cluster, file, singleNode);
        List<String> differing = plan.changes().stream()
                .filter(change -> plan.adopts(change) && change.isNeeded())
                .map(ResourceChange::label)
                .toList();
        if (!differing.isEmpty() && !overwrite) {
            throw new Failure(
                    "The cluster already has " + Formats.list(differing)
                            + " with other settings. See them with diff, then correct the file or add --overwrite. Nothing was changed.");
        }
        // Claimed before they are created and released after they are deleted, so that an interruption leaves no
        // orphan.
        ApplicationApi.CLAIM.send(cluster, plan.application());
        for (ResourceChange<?> change : plan.changes()) {
            if (change.deletesData() && !deleteData) {
                screen.print("Kept " + change.label() + ", which the file no longer has: --delete-data deletes it.");
                continue;
            }
            if (plan.adopts(change)) {
                screen.print("Adopted " + change.label() + ".");
            }
            if (change.isNeeded()) {
                execute(change, plan.context());
            }
            if (change.wanted().isEmpty()) {
                ApplicationApi.RELEASE.send(cluster, plan.application().with(Set.of(change.id())));
            }
        }
        screen.print("Application \"" + plan.application().name() + "\" is up to date.");
    }

    private void execute(ResourceChange<?> change, ApplyContext target) {
        try {
            change.execute(target);
        } catch (RuntimeException e) {
            screen.remark("Failed to " + change.verb().toLowerCase(Locale.ROOT) + " " + change.label()
                    + ". Run apply again to continue.");
            throw e;
        }
        screen.print(change.verb() + "d " + change.label() + ".");
    }
}
