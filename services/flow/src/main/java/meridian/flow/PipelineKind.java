package meridian.flow;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import meridian.access.Permission.Action;
import meridian.api.Declaration;
import meridian.api.EmbeddedFile;
import meridian.api.EmbeddedKind;
import meridian.api.ResidencyKeys;
import meridian.api.ResourceGrant;
import meridian.cluster.Residency;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.paxos.Content;
import meridian.pipeline.Names;
import meridian.pipeline.PipelineFile;
import meridian.server.config.Description;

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
    public boolean hasResidency() {
        return true;
    }

    @Override
    public ObjectNode schema() {
        ObjectNode schema = withoutName(PipelineFile.schema());
        schema.withObjectProperty("properties")
                .setAll(Description.of(fields -> ResidencyKeys.read(fields, Residency.ANYWHERE), "")
                        .withObjectProperty("properties"));
        return schema;
    }

    @Override
    public EmbeddedFile parse(Declaration declaration) {
        String home =
                declaration.residency().orThrow().home(declaration.inherited().home());
        EmbeddedFile file = new EmbeddedFile(declaration.settings().without(ResidencyKeys.ALL));
        if (!home.isEmpty()) {
            file = file.withDefault(Declaration.HOME, home);
        }
        PipelineFile.read(file.named(declaration.name()).settings());
        return file;
    }

    @Override
    public List<ResourceGrant> grants(String name) {
        return List.of(grant(Action.WRITE, name));
    }

    @Override
    public List<ResourceId> residencyParts(String name) {
        return List.of(ResourceType.TOPIC.prefix(Names.of(name).prefix()));
    }
}
