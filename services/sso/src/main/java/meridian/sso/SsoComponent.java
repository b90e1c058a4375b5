package meridian.sso;

import java.util.List;
import meridian.command.CommandEntry;
import meridian.command.HelpTopic;
import meridian.component.Component;
import meridian.component.NodeContext;
import meridian.component.RunningComponent;
import meridian.server.config.Fields;
import meridian.sso.command.SsoCommands;

/** Lets people and workloads log in through identity providers. It has no port: the console, the API, the gateway, S3 and Kafka use it. */
public final class SsoComponent implements Component<SsoConfig> {
    @Override
    public String name() {
        return "sso";
    }

    @Override
    public String meaning() {
        return "Limits of single sign-on. The identity providers are set with `meridian sso provider`.";
    }

    @Override
    public boolean isPreview() {
        return true;
    }

    @Override
    public SsoConfig configure(Fields section) {
        return SsoConfig.read(section);
    }

    @Override
    public RunningComponent start(SsoConfig config, NodeContext node) {
        return new RunningSso(config, node);
    }

    @Override
    public List<CommandEntry> commands() {
        return SsoCommands.all();
    }

    @Override
    public HelpTopic helpTopic() {
        return HelpTopic.SECURITY;
    }

    @Override
    public List<String> stateNotRestored() {
        return List.of(Sessions.PREFIX);
    }
}
