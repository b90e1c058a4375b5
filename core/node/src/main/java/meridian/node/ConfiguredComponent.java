package meridian.node;

import meridian.component.Component;
import meridian.component.NodeContext;
import meridian.component.Reloadable;
import meridian.component.RunningComponent;
import meridian.server.config.Fields;

/**
 * A component with its parsed configuration section.
 *
 * @param <C> its configuration
 */
public record ConfiguredComponent<C>(Component<C> component, C config) {
    static <C> ConfiguredComponent<C> read(Component<C> component, Fields file) {
        return new ConfiguredComponent<>(
                component, file.group(component.name(), component::configure, component.meaning()));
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
