package meridian.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import meridian.api.TokenApi;
import meridian.chaos.base.Folders;
import meridian.chaos.host.Command;
import meridian.chaos.load.Endpoint;

/** Turns access control on in a running cluster. The harness then acts as root: see {@link Endpoint#rootToken}. */
final class AccessControl {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private AccessControl() {}

    static void turnOn(Endpoint node) {
        asOwner(node, "user", "create", "root", "--role", "root");
        String token = TokenApi.CREATE
                .send(node.api(), new TokenApi.NewToken("root", "", 0L), TIMEOUT)
                .secret();
        asOwner(node, "access", "on");
        Folders.write(node.rootTokenFile().orElseThrow(), token);
    }

    private static void asOwner(Endpoint node, String... arguments) {
        List<String> line = new ArrayList<>(List.of(
                "env", "MERIDIAN_TOKEN=" + node.ownerSecret(), "MERIDIAN_NEW_PASSWORD=" + Endpoint.ROOT_PASSWORD));
        line.addAll(Product.installed().command(List.of(arguments)));
        line.addAll(node.options());
        new Command(line, "", TIMEOUT).run();
    }
}
