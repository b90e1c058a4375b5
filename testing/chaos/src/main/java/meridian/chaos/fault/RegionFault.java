package meridian.chaos.fault;

import java.util.List;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.chaos.base.Threads;

/** Faults of a whole region. */
enum RegionFault implements Injection {
    LOST,
    CUT_OFF,
    ONE_WAY;

    @Override
    public String inject(FaultContext scene) {
        String region = scene.any().place().region();
        List<NodeProcess> inside = in(region, scene);
        List<NodeProcess> outside = scene.without(inside);
        String other = scene.randomness().pick(outside).place().region();
        switch (this) {
            case LOST -> inside.forEach(NodeProcess::kill);
            case CUT_OFF -> {
                cut(inside, outside, scene);
                cut(outside, inside, scene);
            }
            case ONE_WAY -> cut(inside, in(other, scene), scene);
        }
        String outage = this == ONE_WAY ? scene.awaitWrite(scene.nodes()) : scene.awaitFailover(outside);
        Threads.sleep(scene.hold());
        return region + (this == ONE_WAY ? " to " + other : "") + "; " + outage;
    }

    private static List<NodeProcess> in(String region, FaultContext scene) {
        return scene.nodes().stream()
                .filter(node -> node.place().region().equals(region))
                .toList();
    }

    private static void cut(List<NodeProcess> from, List<NodeProcess> to, FaultContext scene) {
        from.forEach(here -> to.forEach(there -> scene.cluster().cut(here, there)));
    }
}
