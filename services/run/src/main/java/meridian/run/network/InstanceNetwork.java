package meridian.run.network;

import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import meridian.access.Caller;
import meridian.api.Releases;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Job;
import meridian.cluster.Jobs;
import meridian.component.NodeContext;
import meridian.component.ServiceDirectory;
import meridian.run.Link;
import meridian.server.PortOwner;
import meridian.server.PrivateNetwork;
import meridian.server.Sockets;
import org.jspecify.annotations.Nullable;

/** The private network on one node. It connects the gateway to all instances, and this node's instances to those of their application. */
public final class InstanceNetwork implements PrivateNetwork, ServiceDirectory.AddressPolicy, AutoCloseable {
    /** A port that a node has opened, such as that of a new space, reaches the instances' firewalls within this time. */
    private static final Duration SURVEY_INTERVAL = Duration.ofSeconds(5);

    private final NodeContext node;
    private final Supplier<List<Peer>> assigned;
    private final Sockets sockets;
    private final Tunnels tunnels;
    private final Survey survey;
    private final CompletableFuture<Job> surveys = new CompletableFuture<>();
    private final Job updates;
    private final Runnable unwatchLinks;

    /** The processes on this node, by their hosts. */
    private final Map<String, Attachment> attachments = new ConcurrentHashMap<>();

    private final Map<String, Application> applications = new HashMap<>();

    /** The instances of all nodes, by their hosts. */
    private volatile Map<String, Peer> peers;

    private volatile Survey.@Nullable Result surveyed;

    /** The parts of an instance's network that change while it runs. */
    public record Settings(String rules, String hosts) {}

    /**
     * @param assigned reads the instances of all applications
     * @param gap see {@link Surroundings.Node#gap}
     */
    public InstanceNetwork(
            NodeContext node, Supplier<List<Peer>> assigned, Supplier<String> gap, int firstPort, int lastPort) {
        this.node = node;
        this.assigned = assigned;
        this.peers = readPeers();
        this.sockets = Sockets.on(node.loops());
        this.tunnels = new Tunnels(node.links(), sockets, node.environment().randomness(), this::findHere);
        this.unwatchLinks = node.links().onDisconnect(tunnels::closeDisconnected);
        this.survey = new Survey(node, gap, firstPort, lastPort);
        surveys.complete(node.jobs().every("survey", Jobs.UNTIL_TRIGGERED, this::surveyIfInUse));
        this.updates = node.jobs().every("network", Jobs.UNTIL_TRIGGERED, this::followPeers);
        node.cluster().onChange((_, _) -> surveys.join().trigger());
    }

    /** Announces that the assigned instances have changed. */
    public void changed() {
        updates.trigger();
    }

    private Map<String, Peer> readPeers() {
        Map<String, Peer> byHost = new HashMap<>();
        assigned.get().forEach(peer -> byHost.put(peer.host(), peer));
        return byHost;
    }

    private void followPeers() {
        peers = readPeers();
        update();
        if (surveyed == null && isInUse()) {
            surveys.join().trigger();
        }
    }

    private boolean isInUse() {
        return !peers.isEmpty() || !attachments.isEmpty();
    }

    private void surveyIfInUse() {
        surveys.join().setInterval(isInUse() ? SURVEY_INTERVAL : Jobs.UNTIL_TRIGGERED);
        surveyed = isInUse() ? survey.take() : null;
        update();
    }

    /** Returns why nodes do not isolate applications, by node. It blocks. */
    public Map<NodeId, String> gaps() {
        return survey.take().gaps();
    }

    /** Returns whether a new instance can have this id, since no other has its address. */
    public boolean isFree(String id) {
        return !peers.containsKey(Peer.hostOf(id));
    }

    @Override
    public CompletableFuture<InetSocketAddress> open(Address address, Protocol protocol) {
        Optional<InetSocketAddress> here = findHere(address, protocol);
        if (here.isPresent()) {
            return CompletableFuture.completedFuture(here.get());
        }
        Peer peer = peers.get(address.host());
        if (peer == null) {
            return NONE.open(address, protocol);
        }
        if (peer.node().equals(node.cluster().self().node())) {
            return CompletableFuture.failedFuture(new ConnectException("no instance listens on " + address));
        }
        return tunnels.open(peer.node(), address, protocol);
    }

    private Optional<InetSocketAddress> findHere(Address address, Protocol protocol) {
        Attachment attachment = attachments.get(address.host());
        Integer outer = attachment == null ? null : attachment.forwards.get(new Peer.Port(address.port(), protocol));
        return outer == null
                ? Optional.empty()
                : Optional.of(new InetSocketAddress(InetAddress.ofLiteral(Surroundings.LOOPBACK), outer));
    }

    /** An application with instances may register only what they could reach themselves. */
    @Override
    public String hostFor(String user, String registeredAt, String service, String host, int port) {
        Optional<String> application = Releases.applicationOf(user);
        List<Peer> own = application.map(this::peersOf).orElse(List.of());
        if (host.isEmpty() && isolatesEverywhere()) {
            // An instance that names no address means that of its machine, which is now its own. Without access control
            // only the name shows that it is one.
            List<Peer> matching = peers.values().stream()
                    .filter(each ->
                            application.isPresent() ? own.contains(each) : service.startsWith(each.application()))
                    .filter(each -> each.node().name().equals(registeredAt)
                            && each.ports().contains(Peer.Port.tcp(port)))
                    .toList();
            if (matching.size() == 1) {
                return matching.getFirst().host();
            }
        }
        boolean isOwn = own.stream().anyMatch(each -> each.host().equals(host));
        Survey.Result known = surveyed;
        boolean isPermitted =
                known != null && !host.isEmpty() && known.surroundings().permits(new Address(host, port));
        boolean isRestricted =
                PrivateNetwork.covers(host) ? application.isPresent() : !own.isEmpty() && isolatesEverywhere();
        if (isRestricted && !isOwn && !isPermitted) {
            throw new IllegalArgumentException("an application cannot register the address " + host + ":" + port
                    + ". Its instances have theirs in $HOST and $PORT.");
        }
        return host;
    }

    private boolean isolatesEverywhere() {
        Survey.Result known = surveyed;
        return known == null || known.gaps().isEmpty();
    }

    private List<Peer> peersOf(String application) {
        return peers.values().stream()
                .filter(each -> each.application().equals(application))
                .toList();
    }

    /**
     * Gives a process of this node its place in the network, until the result is closed. It blocks.
     *
     * @param freePort returns a port of the machine for each of the process's
     * @param caller the login of its links
     * @param user the id of the machine's user whose sockets carry its connections
     */
    public Attachment attach(Peer peer, IntSupplier freePort, Caller caller, int user) {
        Attachment attachment = new Attachment(peer, freePort);
        Survey.Result current = survey.take();
        synchronized (this) {
            surveyed = current;
            attachments.put(peer.host(), attachment);
            try {
                Application application = applications.computeIfAbsent(peer.application(), _ -> new Application());
                for (Link link : peer.process().spec().needs().links()) {
                    attachment.links.put(
                            new Address(Peer.hostOfService(link.host()), link.port()),
                            new LinkPort(
                                    node,
                                    link,
                                    caller,
                                    (client, server) -> PortOwner.userOfClient(client, server)
                                            .equals(OptionalInt.of(user)),
                                    application.linkConnections));
                }
                update(peer.application(), List.of(attachment), current);
            } catch (RuntimeException e) {
                attachment.close();
                throw e;
            }
        }
        surveys.join().trigger();
        return attachment;
    }

    private synchronized void update() {
        Map<String, List<Attachment>> running = new HashMap<>();
        for (Attachment each : attachments.values()) {
            running.computeIfAbsent(each.peer.application(), _ -> new ArrayList<>())
                    .add(each);
        }
        for (String name : Set.copyOf(applications.keySet())) {
            if (!running.containsKey(name)) {
                Objects.requireNonNull(applications.remove(name)).serve(List.of(), Map.of());
            }
        }
        Survey.Result known = surveyed;
        if (known != null) {
            running.forEach((name, own) -> update(name, own, known));
        }
    }

    private void update(String name, List<Attachment> own, Survey.Result known) {
        List<Peer> members = peersOf(name);
        Map<Address, Integer> relays = applications
                .computeIfAbsent(name, _ -> new Application())
                .serve(members, known.surroundings().onLoopback());
        for (Attachment attachment : own) {
            Peer peer = attachment.peer;
            Surroundings surroundings = known.surroundings()
                    .withPortsOf(known.self(), peer.process().spec().ports().ofNode());
            Map<Address, Integer> redirects = new HashMap<>();
            surroundings.onLoopback().forEach((address, served) -> redirects.put(address, served.port()));
            redirects.putAll(relays);
            attachment.links.forEach((address, link) -> redirects.put(address, link.port()));
            // Its own ports take precedence on the loopback address.
            redirects
                    .keySet()
                    .removeIf(address -> address.host().equals(peer.host())
                            || (address.host().equals(Surroundings.LOOPBACK)
                                    && peer.ports().contains(Peer.Port.tcp(address.port()))));
            attachment.change(new Settings(
                    new Firewall(peer.host(), redirects, surroundings).text(), hostsOf(peer, members) + known.hosts()));
        }
    }

    /** Returns the lines that precede those of the machine's {@code /etc/hosts}. */
    private static String hostsOf(Peer own, List<Peer> members) {
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n" + own.host() + " " + hostNameOf(own) + "\n");
        Set<String> names = new TreeSet<>();
        members.stream().filter(each -> each.mainPort() > 0).forEach(each -> names.add(each.service()));
        own.process().spec().needs().links().forEach(link -> names.add(link.host()));
        names.forEach(name -> hosts.append(Peer.hostOfService(name) + " " + name + "\n"));
        return hosts.toString();
    }

    public static String hostNameOf(Peer peer) {
        return peer.id().replaceAll("[^a-z0-9]", "-");
    }

    @Override
    public void close() {
        unwatchLinks.run();
        sockets.close();
    }

    /** The place of one process in the network. */
    public final class Attachment implements AutoCloseable {
        private final Peer peer;
        private final Map<Peer.Port, Integer> forwards = new LinkedHashMap<>();
        private final Map<Address, LinkPort> links = new ConcurrentHashMap<>();
        private Settings settings = new Settings("", "");
        private Consumer<Settings> listener = _ -> {};

        private Attachment(Peer peer, IntSupplier freePort) {
            this.peer = peer;
            peer.ports().forEach(port -> forwards.put(port, freePort.getAsInt()));
        }

        /** Returns the port of the machine's loopback address that leads to each of its own. */
        public Map<Peer.Port, Integer> forwards() {
            return forwards;
        }

        public synchronized Settings settings() {
            return settings;
        }

        /** Reports each change since the settings were these. The listener must not block. */
        public synchronized void follow(Settings applied, Consumer<Settings> onChange) {
            listener = onChange;
            if (!applied.equals(settings)) {
                listener.accept(settings);
            }
        }

        private synchronized void change(Settings next) {
            if (!next.equals(settings)) {
                settings = next;
                listener.accept(next);
            }
        }

        @Override
        public void close() {
            attachments.remove(peer.host(), this);
            links.values().forEach(LinkPort::close);
            changed();
        }
    }

    /** What this node keeps for an application while it has a process here. */
    private final class Application {
        private final Relays relays = new Relays(sockets, InstanceNetwork.this, this::destinationsOf);
        private final AtomicInteger linkConnections = new AtomicInteger();
        private final Map<String, Balancer> balancers = new HashMap<>();
        private volatile Map<Address, Supplier<List<Address>>> routes = Map.of();

        private List<Address> destinationsOf(Address address) {
            return routes.getOrDefault(address, List::of).get();
        }

        /** Returns the port of the relay for each address that needs one. */
        Map<Address, Integer> serve(List<Peer> members, Map<Address, Address> onLoopback) {
            Map<Address, Supplier<List<Address>>> next = new HashMap<>();
            Set<String> services = new HashSet<>();
            for (Peer member : members) {
                for (Peer.Port port : member.ports()) {
                    if (port.protocol() != Protocol.TCP) {
                        continue;
                    }
                    Address own = new Address(member.host(), port.number());
                    next.put(own, () -> List.of(own));
                    String service = member.process().service();
                    services.add(service);
                    Balancer balancer = balancers.computeIfAbsent(service, Balancer::new);
                    boolean isMain = port.number() == member.mainPort();
                    next.put(
                            new Address(
                                    Peer.hostOfService(member.service()),
                                    isMain ? member.process().spec().ports().ofService() : port.number()),
                            () -> balancer.next(isMain ? 0 : port.number()));
                }
            }
            // Slirp4netns reaches only one of the machine's loopback addresses.
            onLoopback.forEach((address, served) -> {
                if (!served.host().equals(Surroundings.LOOPBACK)) {
                    next.put(address, () -> List.of(served));
                }
            });
            for (String service : Set.copyOf(balancers.keySet())) {
                if (!services.contains(service)) {
                    Objects.requireNonNull(balancers.remove(service)).unwatch.run();
                }
            }
            routes = next;
            return relays.serve(next.keySet());
        }
    }

    /** Takes the healthy instances of a service in turn, those of the nearest region first. */
    private final class Balancer {
        private final Runnable unwatch;
        private final AtomicInteger turn = new AtomicInteger();
        private volatile List<ServiceDirectory.Endpoint> endpoints = List.of();

        Balancer(String service) {
            this.unwatch = node.services().use(ServiceDirectory.class).watch(service, found -> endpoints = found);
        }

        /** @param port 0 for their main ports */
        List<Address> next(int port) {
            Map<String, Duration> distances = new HashMap<>();
            for (ClusterMember member : node.cluster().members()) {
                if (member.isAlive()) {
                    distances.merge(
                            member.site().region(),
                            member.roundTrip().orElse(SURVEY_INTERVAL),
                            (one, other) -> Collections.min(List.of(one, other)));
                }
            }
            distances.put(node.cluster().self().region(), Duration.ZERO);
            Map<String, List<Address>> byRegion = new HashMap<>();
            for (ServiceDirectory.Endpoint each : endpoints) {
                byRegion.computeIfAbsent(each.region(), _ -> new ArrayList<>())
                        .add(
                                port == 0
                                        ? each.address()
                                        : new Address(each.address().host(), port));
            }
            int first = turn.getAndIncrement();
            byRegion.values().forEach(addresses -> Collections.rotate(addresses, first));
            return byRegion.entrySet().stream()
                    .sorted(Comparator.comparing(each -> distances.getOrDefault(each.getKey(), Jobs.UNTIL_TRIGGERED)))
                    .flatMap(each -> each.getValue().stream())
                    .toList();
        }
    }
}
