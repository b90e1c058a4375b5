package meridian.edge;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.api.Declaration;
import meridian.api.EmbeddedFile;
import meridian.api.EmbeddedKind;
import meridian.api.ResourceKind;
import meridian.api.ResourceKind.Port;
import meridian.paxos.Content;
import meridian.server.config.ConfigFile;
import meridian.server.config.Description;
import meridian.server.config.Draft;

/** An application's listeners, services and routes of the gateway, as a resource of the administration API. */
public final class RoutesKind extends EmbeddedKind<ResourceKind.NoStatus> {
    public static final RoutesKind KIND = new RoutesKind();

    private RoutesKind() {
        super("routes", "route set", "", NoStatus.class);
    }

    @Override
    public Content content() {
        return Content.SINGLE;
    }

    @Override
    public String section() {
        return "gateway";
    }

    @Override
    public Optional<String> nameProblem(String name) {
        return Optional.of("the name of an application begins with a letter or a digit")
                .filter(_ -> !name.matches("(?s)\\p{Alnum}.*"));
    }

    @Override
    public ObjectNode schema() {
        return Description.of(GatewayFragment::read, "The application's part of the gateway");
    }

    @Override
    public EmbeddedFile parse(Declaration declaration) {
        ConfigFile.read(declaration.settings(), GatewayFragment::read);
        return new EmbeddedFile(declaration.settings());
    }

    @Override
    public List<Port> ports(Declaration declaration) {
        Draft<GatewayFragment> draft = ConfigFile.draft(declaration.settings(), GatewayFragment::read);
        return draft.value().listeners().entrySet().stream()
                .flatMap(each -> ports("listeners." + each.getKey() + ".address", each.getValue()))
                .filter(port -> draft.isValid(port.path()))
                .toList();
    }

    private static Stream<Port> ports(String path, GatewayListenerConfig config) {
        Stream<Boolean> transports = config.http3()
                ? Stream.of(false, true)
                : Stream.of(config.protocol() == GatewayListenerConfig.Protocol.UDP);
        return transports.map(udp -> new Port(
                path, config.listener().address(), udp, config.listener().reusePort()));
    }
}
