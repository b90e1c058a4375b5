package meridian.cli;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import meridian.cli.local.Installation;
import meridian.command.BaseCommand;
import meridian.node.ConfigGuide;
import picocli.CommandLine.Command;

@Command(
        description = "Regenerates docs/guides/configuration.md from the definitions in the code.",
        footer = {"", "Examples:", "  meridian config docs"})
final class ConfigDocsCommand extends BaseCommand implements Runnable {
    private final Installation installation = Installation.of(context);

    @Override
    public void run() {
        Path guide = installation.home().resolve("docs/guides/configuration.md");
        disk.replace(guide, ConfigGuide.markdown(installation.components()).getBytes(StandardCharsets.UTF_8));
        screen.print("Wrote " + guide + ".");
    }
}
