package meridian.flow.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Poll;
import meridian.component.application.ApplyContext;
import meridian.component.application.Declaration;
import meridian.component.application.EmbeddedFile;
import meridian.component.application.FileSection;
import meridian.component.application.Quota;
import meridian.component.application.ResourceType;
import meridian.flow.FlowApi;
import meridian.flow.PipelineState;
import meridian.pipeline.PipelineFile;
import meridian.server.config.InvalidConfigException;

/** The pipelines of an application file. */
public final class PipelineResource implements ResourceType<EmbeddedFile> {
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);

    @Override
    public FileSection section() {
        return new FileSection("pipelines", "pipeline", FileSection.Content.DATA);
    }

    @Override
    public ObjectNode schema() {
        return Declaration.withoutName(PipelineFile.schema());
    }

    @Override
    public EmbeddedFile parse(Declaration declaration) {
        EmbeddedFile file = EmbeddedFile.of(declaration)
                .withDefault(Declaration.HOME, declaration.inherited().home());
        PipelineFile.parse(file.text(declaration.name()));
        return file;
    }

    @Override
    public Optional<Quota> quota(ApplyContext context) {
        return Optional.of(new Quota(
                "the limit of pipelines", FlowApi.PIPELINES_MAX, names(context).size()));
    }

    @Override
    public Set<String> names(ApplyContext context) {
        return Stream.of(FlowApi.LIST.send(context.cluster(), true))
                .map(FlowApi.Status::name)
                .collect(Collectors.toSet());
    }

    @Override
    public EmbeddedFile get(ApplyContext context, String name) {
        return EmbeddedFile.parse(Stream.of(FlowApi.VERSIONS.send(context.cluster(), name))
                .max(Comparator.comparingInt(FlowApi.VersionText::number))
                .orElseThrow()
                .text());
    }

    @Override
    public void check(ApplyContext context, String name, Optional<EmbeddedFile> current, EmbeddedFile wanted) {
        InvalidConfigException.throwIfAny(List.of(FlowCommand.send(
                context.cluster(), FlowApi.PLAN, new FlowApi.Declared(wanted.text(name), context.declared()))));
    }

    @Override
    public void apply(ApplyContext context, String name, Optional<EmbeddedFile> current, EmbeddedFile wanted) {
        String flink = current.isEmpty()
                ? ""
                : FlowApi.STATUS.send(context.cluster(), name).cluster();
        FlowCommand.send(context.cluster(), FlowApi.RUN, new FlowApi.Deploy(wanted.text(name), flink, false, false));
    }

    @Override
    public void delete(ApplyContext context, String name) {
        FlowApi.STOP.send(context.cluster(), name);
        Poll.until(
                STOP_TIMEOUT, () -> FlowApi.STATUS.send(context.cluster(), name).state() == PipelineState.STOPPED);
        FlowApi.DELETE.send(context.cluster(), name);
    }

    @Override
    public List<String> grants(String name) {
        return List.of("write flow " + name);
    }
}
