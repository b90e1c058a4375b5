package meridian.chaos.report;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import meridian.base.NodeId;
import meridian.chaos.base.Folders;
import meridian.chaos.load.Timeline;

/** The report folder of a run. */
public final class ReportFolder {
    private final Path folder;

    /** The folder must be absent or empty. */
    public ReportFolder(Path folder) {
        this.folder = Folders.create(folder);
        Folders.create(histories());
        Folders.create(nodes());
    }

    public Path path() {
        return folder;
    }

    /** The folder for the newest round's histories; earlier ones are deleted. */
    public Path clearHistories() {
        Folders.delete(histories());
        return Folders.create(histories());
    }

    /** The folder for one round's histories, where those of all rounds are kept. */
    public Path historiesOf(String round) {
        return Folders.create(histories().resolve(round));
    }

    private Path histories() {
        return folder.resolve("histories");
    }

    private Path nodes() {
        return folder.resolve("nodes");
    }

    /** Records a healed fault. */
    public void add(Incident incident) {
        Folders.append(folder.resolve("faults.txt"), incident + "\n");
    }

    /** Records the result of a round. */
    public void addVerdict(String verdict) {
        Folders.append(folder.resolve("rounds.txt"), verdict + "\n");
    }

    /** Saves a node's logs. */
    public void keepLogs(NodeId node, List<Path> logs) {
        Path target = Folders.create(nodes().resolve(node.name()));
        logs.forEach(log -> Folders.copy(log, target.resolve(String.valueOf(log.getFileName()))));
    }

    public void keepMetrics(NodeId node, String metrics) {
        Folders.write(Folders.create(nodes().resolve(node.name())).resolve("metrics.txt"), metrics);
    }

    /** @param head the run's description, line by line */
    public void summarize(List<String> head, Summary summary, Timeline timeline) {
        String text = head.stream().map(it -> it + "\n").collect(Collectors.joining());
        Folders.write(folder.resolve("summary.txt"), text + summary.text());
        Folders.write(folder.resolve("timeline.svg"), Picture.draw(timeline));
    }
}
