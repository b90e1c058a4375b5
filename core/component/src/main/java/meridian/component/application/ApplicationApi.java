package meridian.component.application;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.base.Poll;
import meridian.cluster.Site;
import meridian.command.ApiCall;
import meridian.command.ClusterConnection;

/** The record of which resources belong to which application. Only for root, except {@link #SITES}. */
public final class ApplicationApi {
    public static final String COMPONENT = "applications";
    public static final ApiCall<Boolean, Inventory> LIST =
            new ApiCall<>(COMPONENT, "list", Boolean.class, Inventory.class);

    /** Adds resources to an application, unless another one has them. */
    public static final ApiCall<Application, Boolean> CLAIM =
            new ApiCall<>(COMPONENT, "claim", Application.class, Boolean.class);

    /** Removes resources from an application. */
    public static final ApiCall<Application, Boolean> RELEASE =
            new ApiCall<>(COMPONENT, "release", Application.class, Boolean.class);

    /** Why the nodes cannot listen there; empty if they can. */
    public static final ApiCall<Socket, String> PORT_PROBLEM =
            new ApiCall<>(COMPONENT, "port-problem", Socket.class, String.class);

    /** The distinct {@link meridian.component.PortOffset offsets} of the reachable nodes, ascending. */
    public static final ApiCall<Boolean, int[]> PORT_OFFSETS =
            new ApiCall<>(COMPONENT, "port-offsets", Boolean.class, int[].class);

    public static final ApiCall<Boolean, Sites> SITES = new ApiCall<>(COMPONENT, "sites", Boolean.class, Sites.class);

    private ApplicationApi() {}

    /** Nodes announce their sites shortly after their first start. */
    public static Sites awaitSites(ClusterConnection cluster) {
        Poll.until(cluster.timeout(), () -> SITES.send(cluster, true).isComplete());
        return SITES.send(cluster, true);
    }

    /** @param port may be out of range, because it includes an offset */
    public record Socket(String host, int port, boolean udp) {}

    /** @param localRegion of the responding node */
    public record Sites(String localRegion, List<Site> members) {
        public List<Site> announced() {
            return members.stream().filter(site -> !site.region().isEmpty()).toList();
        }

        private boolean isComplete() {
            return announced().size() == members.size();
        }
    }

    /** @param resources their {@link FileSection#id ids} */
    public record Application(String name, String home, String survive, Set<String> resources) {
        public Application with(Set<String> others) {
            return new Application(name, home, survive, others);
        }
    }

    /** @param sites of the members */
    public record Inventory(List<Application> applications, List<Site> sites, boolean accessControl) {
        public Optional<Application> find(String name) {
            return applications.stream().filter(each -> each.name.equals(name)).findFirst();
        }

        public Set<String> resourcesOf(String name) {
            return find(name).map(Application::resources).orElse(Set.of());
        }

        /** The application other than this one that has the resource. */
        public Optional<String> otherOwner(String name, String resource) {
            return applications.stream()
                    .filter(each -> !each.name.equals(name) && each.resources.contains(resource))
                    .map(Application::name)
                    .findFirst();
        }
    }
}
