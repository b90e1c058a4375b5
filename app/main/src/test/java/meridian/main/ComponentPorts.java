package meridian.main;

import static java.util.stream.Collectors.joining;

import meridian.testkit.FreePorts;

/** For tests that write a node's configuration: a developer's cluster may be using the default ports. */
final class ComponentPorts {
    private ComponentPorts() {}

    /** The YAML sections that assign free ports to all components. */
    static String free() {
        return Components.ALL.stream()
                .filter(component -> !component.ports().isEmpty())
                .map(component -> component.ports().stream()
                        .map(port -> "%s: '127.0.0.1:%d'".formatted(port.key(), FreePorts.take(port.count())))
                        .collect(joining(", ", component.name() + ": {", "}")))
                .collect(joining("\n"));
    }
}
