package meridian.edge;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.component.application.ApplyContext;
import meridian.component.application.Declaration;
import meridian.component.application.EmbeddedFile;
import meridian.component.application.FileSection;
import meridian.component.application.ResourceType;
import meridian.server.config.ConfigFile;
import meridian.server.config.Description;
import meridian.server.config.Draft;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.YamlTree;

/** The section {@code gateway} of an application file. */
final class RoutesResource implements ResourceType<EmbeddedFile> {
    @Override
    public FileSection section() {
        return new FileSection("gateway", "routes of", FileSection.Content.SINGLE);
    }

    @Override
    public ObjectNode schema() {
        return Description.of(GatewayFragment::read, "The application's part of the gateway");
    }

    @Override
    public EmbeddedFile parse(Declaration declaration) {
        ConfigFile.readUntrusted(declaration.yaml(), GatewayFragment::read);
        return EmbeddedFile.of(declaration);
    }

    @Override
    public List<Port> ports(Declaration declaration) {
        Draft<GatewayFragment> draft = ConfigFile.draftUntrusted(declaration.yaml(), GatewayFragment::read);
        return draft.value().listeners().entrySet().stream()
                .flatMap(each -> ports(List.of("listeners", each.getKey(), "address"), each.getValue()))
                .filter(port -> draft.isValid(String.join(".", port.path())))
                .toList();
    }

    private static Stream<Port> ports(List<String> path, GatewayListenerConfig config) {
        Stream<Boolean> transports = config.http3()
                ? Stream.of(false, true)
                : Stream.of(config.protocol() == GatewayListenerConfig.Protocol.UDP);
        return transports.map(udp -> new Port(
                path, config.listener().address(), udp, config.listener().reusePort()));
    }

    @Override
    public Set<String> names(ApplyContext context) {
        return ApplicationRoutes.LIST.send(context.cluster(), true).texts().keySet();
    }

    @Override
    public EmbeddedFile get(ApplyContext context, String name) {
        return EmbeddedFile.parse(
                ApplicationRoutes.LIST.send(context.cluster(), true).texts().getOrDefault(name, ""));
    }

    @Override
    public void check(ApplyContext context, String name, Optional<EmbeddedFile> current, EmbeddedFile wanted) {
        InvalidConfigException.throwIfAny(List.of(ApplicationRoutes.CHECK.send(
                context.cluster(), new ApplicationRoutes.Routes(name, YamlTree.write(wanted.settings())))));
    }

    @Override
    public void apply(ApplyContext context, String name, Optional<EmbeddedFile> current, EmbeddedFile wanted) {
        ApplicationRoutes.SET.send(
                context.cluster(), new ApplicationRoutes.Routes(name, YamlTree.write(wanted.settings())));
    }

    @Override
    public void delete(ApplyContext context, String name) {
        ApplicationRoutes.DELETE.send(context.cluster(), name);
    }
}
