package meridian.cli.local;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.base.Disk;
import meridian.cli.certificate.Certificates;
import meridian.command.Failure;
import meridian.command.Remote;
import meridian.command.Screen;

/** Grows or shrinks a running local cluster, one node at a time. After an interruption the same command continues. */
record Resizer(Installation installation, Screen screen, Disk disk, Remote remote) {
    /** The new node gets the settings of the first one. */
    void add(
            LocalCluster cluster, NodeFile.Place place, Optional<Certificates> certificates, List<String> javaOptions) {
        LocalNode node = cluster.add(place, certificates);
        try {
            NodeLauncher.refusePortsInUse(List.of(node));
            change(members -> members.addIfAbsent(place.peer()));
        } catch (Failure e) {
            disk.delete(node.file());
            throw e;
        }
        screen.remark("Starting " + node.id());
        new NodeLauncher(installation, disk).start(List.of(node), javaOptions);
        screen.print("Added " + node.id() + ". It takes its share of the data in the background.");
    }

    void removeLast(LocalCluster cluster) {
        LocalNode node = cluster.nodes().getLast();
        change(members -> members.at(NodeFile.Place.of(node).peer()).ifPresent(member -> members.remove(member, true)));
        node.process().ifPresent(process -> {
            process.destroy();
            DownCommand.awaitEnd(node, process, screen);
        });
        cluster.wipe(node);
        disk.delete(node.output());
        disk.delete(node.file());
        screen.print("Removed " + node.id() + ", and deleted its data.");
    }

    private void change(Consumer<MemberChanges> work) {
        remote.with(connection -> {
            work.accept(new MemberChanges(connection, screen));
            return true;
        });
    }
}
