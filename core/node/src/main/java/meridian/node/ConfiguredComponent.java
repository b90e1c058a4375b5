package meridian.node;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.component.ClientPort;
import meridian.component.Component;
import meridian.component.NodeContext;
import meridian.component.Reloadable;
import meridian.component.RunningComponent;
import meridian.server.PortConfig;
import meridian.server.config.Fields;

/**
 * A component with its parsed configuration section.
 *
 * @param <C> its configuration
 */
public record ConfiguredComponent<C>(Component<C> component, C config) {
    /** @param allowInsecure whether its port may listen beyond loopback without TLS */
    static <C> ConfiguredComponent<C> read(Component<C> component, Fields file, boolean allowInsecure) {
        String name = component.name();
        Fields.Part<C> section = fields -> {
            C config = component.configure(fields);
            if (!allowInsecure && !(config instanceof ClientPort client && client.allowInsecure())) {
                component.port(config).ifPresent(port -> port.requireClosed(name + ".listen", name + ".tls"));
            }
            return config;
        };
        return new ConfiguredComponent<>(component, file.group(name, section, component.meaning()));
    }

    public Optional<PortConfig> port() {
        return component.port(config);
    }

    List<Path> privateFolders() {
        return component.privateFolders(config);
    }

    RunningComponent start(NodeContext node) throws InterruptedException {
        return component.start(config, node);
    }

    @SuppressWarnings("unchecked") // It was started with a configuration of this type.
    void reload(RunningComponent running) {
        if (running instanceof Reloadable<?>) {
            ((Reloadable<C>) running).reload(config);
        }
    }
}
