package meridian.files;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.api.ResourceKind;
import meridian.base.Formats;
import meridian.command.CommandEntry;
import meridian.component.Buckets;
import meridian.component.Chart;
import meridian.component.ClientProtocol;
import meridian.component.Component;
import meridian.component.ConsolePage;
import meridian.component.Meters;
import meridian.component.NodeContext;
import meridian.component.PortSpec;
import meridian.component.RunningComponent;
import meridian.files.RunningFiles.Details;
import meridian.files.command.FilesCommand;
import meridian.files.s3.S3Access;
import meridian.server.PortConfig;
import meridian.server.config.Fields;

/** S3-compatible object storage. It only listens on its port until the first client connects. */
public final class FilesComponent implements Component<FilesConfig> {
    @Override
    public String name() {
        return "files";
    }

    @Override
    public String meaning() {
        return "S3-compatible object storage.";
    }

    @Override
    public FilesConfig configure(Fields section) {
        return FilesConfig.read(section);
    }

    @Override
    public List<String> resourceKinds() {
        return List.of(S3Access.KIND, S3Access.CREATE_KIND, Buckets.SYSTEM_KIND);
    }

    @Override
    public Optional<PortConfig> port(FilesConfig config) {
        return Optional.of(config.port());
    }

    @Override
    public Optional<ClientProtocol> protocol() {
        return Optional.of(new S3Protocol());
    }

    @Override
    public List<PortSpec> ports() {
        return List.of(FilesConfig.PORT);
    }

    @Override
    public Optional<ConsolePage> page() {
        return Optional.of(new ConsolePage(
                "files",
                "Files",
                resourceKinds(),
                Details.class,
                nodes -> new ConsolePage.Headline(
                        Formats.bytes(ConsolePage.sum(nodes, Details::bytes)), "in chunks, with replicas")));
    }

    @Override
    public List<Chart> charts() {
        return List.of(Chart.rate("s3Requests", "S3 requests", Meters.of("meridian.files.requests")));
    }

    @Override
    public RunningComponent start(FilesConfig config, NodeContext node) {

        return new RunningFiles(config, node);
    }

    @Override
    public List<ResourceKind<?, ?>> resources() {
        return List.of(BucketKind.KIND);
    }

    @Override
    public List<CommandEntry> commands() {
        return List.of(FilesCommand.group());
    }

    @Override
    public List<Path> privateFolders(FilesConfig config) {
        return config.extraFolders();
    }
}
