package meridian.cli.local;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import meridian.command.Failure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Topology options of a new local cluster. */
public final class ClusterPlan {
    public static final int PORT_STEP = 10;

    /** A node has the first and the last ten of so many ports from its base port. */
    public static final int PORT_SPAN = 110;

    static final int NODES_DEFAULT = 3;
    static final int NODES_MAX = 9;
    public static final int BASE_PORT_DEFAULT = 2379;
    private static final int BASE_PORT_MAX = 65_000;
    private static final String REGION_DEFAULT = "local";

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Number of nodes (default for a new cluster: 3, or one for each region).")
    private @Nullable Integer nodes;

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "The first client port of a new cluster (default: 2379).")
    private @Nullable Integer basePort;

    @Option(
            names = "--regions",
            paramLabel = "REGION",
            split = ",",
            description = "The regions of a new cluster's nodes, in order (default: local).")
    private @Nullable List<String> regions;

    @Option(
            names = "--round-trips",
            paramLabel = "A-B=MS",
            split = ",",
            description = "Simulated round-trip times in ms between a new cluster's regions, such as eu-us=80.")
    private Map<String, Integer> roundTrips = new LinkedHashMap<>();

    /** Throws {@link Failure} if the options are invalid. */
    public List<NodeFile.Place> places(boolean foreground) {
        int regionCount = regions == null ? 1 : regions.size();
        int count = nodes().orElse(foreground ? 1 : Math.clamp(regionCount, NODES_DEFAULT, NODES_MAX));
        int base = Optional.ofNullable(basePort).orElse(BASE_PORT_DEFAULT);
        if (base < 1 || base > BASE_PORT_MAX) {
            throw new Failure("--base-port is " + base + ": use 1 to " + BASE_PORT_MAX + ".");
        }
        roundTrips.forEach(this::checkRoundTrip);
        List<NodeFile.Place> places = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            places.add(new NodeFile.Place("n" + (i + 1), region(i), base + i * PORT_STEP, delays(i, count)));
        }
        return places;
    }

    private void checkRoundTrip(String pair, int millis) {
        List<String> known = regions == null ? List.of() : regions;
        if (millis < 0
                || known.stream().noneMatch(one -> known.stream().anyMatch(other -> pair.equals(one + "-" + other)))) {
            throw new Failure(
                    "--round-trips has " + pair + "=" + millis + ": name two of --regions, and milliseconds.");
        }
    }

    /** The one-way delay is half the round-trip time. */
    private Map<String, Duration> delays(int from, int count) {
        Map<String, Duration> delays = new TreeMap<>();
        for (int to = 0; to < count && !roundTrips.isEmpty(); to++) {
            if (to != from) {
                int millis = roundTrips.getOrDefault(
                        region(from) + "-" + region(to), roundTrips.getOrDefault(region(to) + "-" + region(from), 0));
                delays.put("n" + (to + 1), Duration.ofMillis(millis / 2));
            }
        }
        return delays;
    }

    Optional<Integer> nodes() {
        if (nodes != null && (nodes < 1 || nodes > NODES_MAX)) {
            throw new Failure("--nodes is " + nodes + ": use 1 to " + NODES_MAX + ".");
        }
        return Optional.ofNullable(nodes);
    }

    /** The place of one more node. Without {@code --regions}, the existing regions take turns. */
    NodeFile.Place next(LocalCluster existing) {
        List<NodeFile.Place> places =
                existing.nodes().stream().map(NodeFile.Place::of).toList();
        if (places.stream().anyMatch(place -> !place.delays().isEmpty())) {
            throw new Failure(
                    "A cluster with --round-trips cannot grow: the running nodes have no delay for a new one.");
        }
        int index = IntStream.iterate(0, i -> i + 1)
                .filter(i -> places.stream().noneMatch(place -> place.id().equals("n" + (i + 1))))
                .findFirst()
                .orElseThrow();
        List<String> known =
                places.stream().map(NodeFile.Place::region).distinct().toList();
        return new NodeFile.Place(
                "n" + (index + 1),
                regions == null ? known.get(index % known.size()) : region(index),
                places.stream().mapToInt(NodeFile.Place::base).max().orElseThrow() + PORT_STEP);
    }

    private String region(int index) {
        return regions == null ? REGION_DEFAULT : regions.get(index % regions.size());
    }

    /** Throws {@link Failure} if the existing cluster's topology differs from the requested one. */
    void refuseOtherThan(LocalCluster existing) {
        LocalNode first = existing.nodes().getFirst();
        boolean sameCount = nodes == null || nodes == existing.nodes().size() || existing.isResizable();
        boolean samePort = basePort == null || basePort == first.client().port();
        boolean sameRegions =
                regions == null || regions.contains(first.config().node().region());
        if (!sameCount || !samePort || !sameRegions) {
            String option = sameRegions ? (samePort ? "--nodes" : "--base-port") : "--regions";
            throw new Failure(
                    existing.folder() + " holds a cluster of "
                            + existing.nodes().size() + " in " + String.join(", ", existing.regions())
                            + " from client port "
                            + first.client().port()
                            + ", which does not match " + option
                            + ". Delete it (./meridian down, and add --fresh), use another folder (--data DIR), or start it as it is (./meridian up).");
        }
    }
}
