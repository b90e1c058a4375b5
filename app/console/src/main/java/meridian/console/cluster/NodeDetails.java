package meridian.console.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;
import meridian.base.Disk;
import meridian.component.NodeReport;

/**
 * The details that this node reports to all consoles: its status page and machine metrics.
 *
 * @param metrics the latest samples of the charted metrics, by name
 */
public record NodeDetails(NodeReport report, Disk disk, Path folder, Supplier<Map<String, Double>> metrics) {
    public ObjectNode publish() {
        ObjectNode facts = report.status();
        Disk.Space space = disk.space(folder);
        facts.putObject("disk").put("free", space.free()).put("total", space.total());
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        facts.putObject("heap").put("used", heap.getUsed()).put("max", heap.getMax());
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            facts.putObject("files")
                    .put("open", unix.getOpenFileDescriptorCount())
                    .put("max", unix.getMaxFileDescriptorCount());
        }
        ObjectNode noted = facts.putObject("figures");
        metrics.get().forEach((name, value) -> {
            if (Double.isFinite(value)) {
                noted.put(name, value);
            }
        });
        if (noted.has("cpu")) {
            facts.set("cpu", noted.get("cpu"));
        }
        return facts;
    }
}
