package meridian.component;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import meridian.access.Permission;
import meridian.base.Address;
import meridian.command.Remote;

/** A protocol that a component serves to third-party clients. */
public interface ClientProtocol {
    /** Returns the name by which users know the protocol, such as {@code s3}. */
    String name();

    /** Formats an address in the way that the protocol's clients accept. */
    default String url(Address address, boolean tls) {
        return (tls ? "https://" : "http://") + address;
    }

    /** Returns the environment variables that its clients usually read. */
    Map<String, String> variables(Target target);

    /**
     * Returns the variables that select a user's resources, such as its only database. An instance's own ones take precedence.
     *
     * @param permissions those of the user's roles
     */
    default Map<String, String> selection(List<Permission> permissions) {
        return Map.of();
    }

    /** Returns the properties with which Spring Boot connects to it. */
    default Map<String, String> springProperties(Target target) {
        return Map.of();
    }

    /** Returns the system properties that a JVM needs, for a client that has no other setting. Only instances get them. */
    default Map<String, String> systemProperties(Target target) {
        return Map.of();
    }

    /** Returns the {@link #variables}, and the {@link #springProperties} in the form that Spring Boot reads from the environment. */
    default Map<String, String> environment(Target target) {
        Map<String, String> all = new LinkedHashMap<>(variables(target));
        springProperties(target)
                .forEach((name, value) ->
                        all.put(name.replace("-", "").replace('.', '_').toUpperCase(Locale.ROOT), value));
        return all;
    }

    /** Returns the names in its {@link #environment} that have a credential. By default they are those that change with the token. */
    default Set<String> credentialVariables() {
        Function<String, Map<String, String>> withToken = token -> environment(new Target(
                List.of(new Address("localhost", 1)),
                Optional.empty(),
                Optional.of(new Login("user", token)),
                Optional.of("application")));
        Map<String, String> changed = new HashMap<>(withToken.apply("one"));
        changed.entrySet().removeAll(withToken.apply("another").entrySet());
        return changed.keySet();
    }

    /** Returns the server for links to its resources, if this node has one. */
    default Optional<LinkServer> linkServer(NodeContext node) {
        return Optional.empty();
    }

    /** Returns whether {@code meridian dev} leaves it idle until its first use. */
    default boolean isLazyInDev() {
        return false;
    }

    /** Returns the options that it adds to {@code meridian dev}. */
    default List<DevOption> devOptions() {
        return List.of();
    }

    /**
     * Adds the settings for development to its section of the configuration.
     *
     * @param options the values of {@link #devOptions}
     */
    default void configureDev(ObjectNode section, String advertisedHost, Function<DevOption, List<String>> options) {}

    /** Creates what the options name, unless it exists. Called when the component is ready on this address. */
    default void seed(NodeContext node, Address address, Function<DevOption, List<String>> options) {}

    /**
     * Deletes what clients have stored on a development node, between tests. What a running application creates only at its start is
     * kept, such as tables and topics. It blocks.
     */
    default void reset(NodeContext node) throws InterruptedException {}

    /**
     * @param addresses at least one
     * @param application for which the settings are
     * @param instance empty for a client that the node does not run
     */
    record Target(
            List<Address> addresses,
            Optional<Remote.ClientTls> tls,
            Optional<Login> login,
            Optional<String> application,
            Optional<Instance> instance) {

        public Target(
                List<Address> addresses,
                Optional<Remote.ClientTls> tls,
                Optional<Login> login,
                Optional<String> application) {
            this(addresses, tls, login, application, Optional.empty());
        }

        public Target(List<Address> addresses, Optional<Remote.ClientTls> tls, Optional<Login> login) {
            this(addresses, tls, login, Optional.empty());
        }
    }

    /**
     * A process that the node runs.
     *
     * @param host at which others reach it
     * @param variables those that do not come from the protocols, such as the ones in its file
     * @param nodeAuthorities the CAs for the node's own connections. The file in the target's TLS settings may exist only in the instance
     */
    record Instance(String host, Map<String, String> variables, Optional<Path> nodeAuthorities) {}

    /** @param token an API token of the user */
    record Login(String user, String token) {}

    /** A repeatable option. {@code topic} stands for {@code --topic}, and for a list in {@code MERIDIAN_TOPICS}. */
    record DevOption(String name, String label, String description) {
        public String variable() {
            return "MERIDIAN_" + name.toUpperCase(Locale.ROOT).replace('-', '_') + "S";
        }
    }
}
