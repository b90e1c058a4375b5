package meridian.component;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.api.Api;
import meridian.api.ResourceCommands;
import meridian.api.ResourceGrant;
import meridian.api.ResourceKind;
import meridian.command.CommandEntry;
import meridian.command.HelpTopic;
import meridian.server.PortConfig;
import meridian.server.Refusal;
import meridian.server.config.Fields;

/**
 * One capability of a node, such as locks or a gateway: the only interface through which the node, its configuration,
 * its status and the CLI know it. Stateless, so that it can describe itself without a running node.
 *
 * @param <C> its configuration
 */
public interface Component<C> {
    /** Returns the name of its configuration section, which is also the prefix of its metrics and its label in {@code meridian status}. */
    String name();

    /** Returns the description of its configuration section, for the guide. */
    String meaning();

    /**
     * Returns whether it keeps data under this name in the node's data folder, besides the folder with its own name. Both are
     * deleted with the node's data.
     */
    default boolean alsoOwns(String entry) {
        return false;
    }

    /** Returns whether it is outside the compatibility promise. {@code docs/reference/stability.md} has the criteria. */
    default boolean isPreview() {
        return false;
    }

    /** Reads its section. Defaults, checks, guide and schema come from this code. */
    C configure(Fields section);

    /** Adds the defaults that its section has on a node with the section {@code production}. Its first port has TLS already. */
    default void configureProduction(ObjectNode section, Production production) {}

    /** Returns whether the store depends on it, so that it must start first. */
    default boolean startsBeforeStore() {
        return false;
    }

    /** @throws Refusal with the change that the operator has to make */
    RunningComponent start(C config, NodeContext node) throws InterruptedException;

    /** Returns the resource kinds that {@code role grant --on} accepts for it. A kind that ends with a colon is followed by a name. */
    default List<String> resourceKinds() {
        return List.of();
    }

    /** Returns what the role of every application may do with names that begin with the application's, such as {@code read group shop-*}. */
    default List<ResourceGrant> applicationGrants(String application) {
        return List.of();
    }

    /** Returns the ports for its clients. */
    default List<PortSpec> ports() {
        return List.of();
    }

    /** Returns its first port as configured. The node refuses one that other machines reach without TLS. */
    default Optional<PortConfig> port(C config) {
        return Optional.empty();
    }

    /** Returns the folders outside the data folder in which it stores data. Child processes cannot read them. */
    default List<Path> privateFolders(C config) {
        return List.of();
    }

    /** Returns what {@code meridian env}, {@code up} and {@code dev} need to know about its clients. */
    default Optional<ClientProtocol> protocol() {
        return Optional.empty();
    }

    default Optional<ConsolePage> page() {
        return Optional.empty();
    }

    default List<Chart> charts() {
        return List.of();
    }

    /**
     * Returns the kinds of resources that it serves with {@link Api#serve}. Each is a section of application files, and the
     * sections are applied in this order.
     */
    default List<ResourceKind<?, ?>> resources() {
        return List.of();
    }

    /**
     * Returns the commands that it adds to {@code meridian}; by default those of its resources. This runs for every command line, so it
     * must only name them.
     */
    default List<CommandEntry> commands() {
        return resources().stream().map(ResourceCommands::group).toList();
    }

    /** Returns the heading under which {@code meridian --help} lists its commands. */
    default HelpTopic helpTopic() {
        return HelpTopic.DATA;
    }

    /** Creates the AOT caches of its child processes in the folder of a build. */
    default void trainAot(Path build) throws InterruptedException {}

    /**
     * Returns the prefixes of its {@link NodeContext#state} that are specific to the current nodes. A restored cluster starts without
     * them.
     */
    default List<String> stateNotRestored() {
        return List.of();
    }
}
