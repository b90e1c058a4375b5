package meridian.spaces;

import java.util.List;
import meridian.api.ResourceKind;
import meridian.command.CommandEntry;
import meridian.command.HelpTopic;
import meridian.component.Component;
import meridian.component.NodeContext;
import meridian.component.RunningComponent;
import meridian.server.config.Fields;
import meridian.spaces.catalogue.Space;
import meridian.spaces.command.SpaceCommand;

/** Offers {@link Spaces}, and keeps the leader of each group at home. */
public final class SpacesComponent implements Component<SpacesConfig> {
    @Override
    public String name() {
        return "spaces";
    }

    @Override
    public String meaning() {
        return "Keyspaces with separate replication groups, placed by region.";
    }

    @Override
    public SpacesConfig configure(Fields section) {
        return SpacesConfig.read(section);
    }

    @Override
    public List<String> resourceKinds() {
        return List.of(Space.KIND_PREFIX);
    }

    @Override
    public RunningComponent start(SpacesConfig config, NodeContext node) throws InterruptedException {
        RunningSpaces spaces = new RunningSpaces(config, node);
        node.services().offer(Spaces.class, spaces);
        spaces.start(node.metrics());
        return spaces;
    }

    @Override
    public List<ResourceKind<?, ?>> resources() {
        return List.of(SpaceKind.KIND);
    }

    @Override
    public List<CommandEntry> commands() {
        return List.of(SpaceCommand.group());
    }

    @Override
    public HelpTopic helpTopic() {
        return HelpTopic.CLUSTER;
    }
}
