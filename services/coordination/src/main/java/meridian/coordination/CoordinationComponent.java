package meridian.coordination;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.access.Permission;
import meridian.command.CommandEntry;
import meridian.command.HelpTopic;
import meridian.component.AdminAuth;
import meridian.component.Component;
import meridian.component.ConsolePage;
import meridian.component.NodeContext;
import meridian.component.RunningComponent;
import meridian.coordination.command.ElectCommand;
import meridian.coordination.command.LockCommand;
import meridian.coordination.command.SemaphoreCommand;
import meridian.coordination.console.LocksPage;
import meridian.server.AdminHandler;
import meridian.server.config.Fields;

/** Locks, elections and other coordination. Provides them to protocol adapters. */
public final class CoordinationComponent implements Component<CoordinationConfig> {
    @Override
    public String name() {
        return "coordination";
    }

    @Override
    public String meaning() {
        return "Locks, elections and other coordination.";
    }

    @Override
    public CoordinationConfig configure(Fields section) {
        return CoordinationConfig.read(section);
    }

    @Override
    public RunningComponent start(CoordinationConfig config, NodeContext node) {
        Coordination coordination =
                Coordination.open(node.store(), config, node.environment().randomness());
        node.services().offer(Coordination.class, coordination);
        AdminHandler locks = new AdminAuth(node).forUsers(new LocksPage(node.store())::list);
        return new RunningComponent() {
            @Override
            public Map<String, AdminHandler> pagesByPath() {
                return Map.of("GET /api/locks", locks);
            }

            @Override
            public void close() {
                coordination.close();
            }
        };
    }

    @Override
    public List<CommandEntry> commands() {
        return List.of(
                CommandEntry.of("lock", () -> new LockCommand()),
                CommandEntry.of("semaphore", () -> new SemaphoreCommand()),
                CommandEntry.of("elect", () -> new ElectCommand()));
    }

    @Override
    public HelpTopic helpTopic() {
        return HelpTopic.COORDINATION;
    }

    @Override
    public Optional<ConsolePage> page() {
        return Optional.of(new ConsolePage(
                "coordination", "Coordination", List.of(Permission.KEYS), _ -> ConsolePage.Headline.NONE));
    }
}
