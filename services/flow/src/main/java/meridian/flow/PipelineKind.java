package meridian.flow;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import meridian.component.api.Declaration;
import meridian.component.api.EmbeddedFile;
import meridian.component.api.EmbeddedKind;
import meridian.paxos.Content;
import meridian.pipeline.PipelineFile;

/** Pipelines as resources of the administration API. */
public final class PipelineKind extends EmbeddedKind<FlowApi.Status> {
    public static final PipelineKind KIND = new PipelineKind();

    private PipelineKind() {
        super("pipelines", "pipeline", Permissions.FLOW, FlowApi.Status.class);
    }

    @Override
    public Content content() {
        return Content.DATA;
    }

    @Override
    public ObjectNode schema() {
        return withoutName(PipelineFile.schema());
    }

    @Override
    public EmbeddedFile parse(Declaration declaration) {
        String home = declaration.inherited().home();
        EmbeddedFile file = home.isEmpty()
                ? EmbeddedFile.of(declaration)
                : EmbeddedFile.of(declaration).withDefault(Declaration.HOME, home);
        PipelineFile.parse(file.text(declaration.name()));
        return file;
    }

    @Override
    public List<String> grants(String name) {
        return List.of("write flow " + name);
    }
}
