package meridian.deploy;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import meridian.api.Releases;
import meridian.base.Formats;
import meridian.base.Poll;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.component.BackupSource;
import meridian.component.Impact;
import meridian.component.NodeContext;
import meridian.component.ResourceImpact;
import meridian.deploy.spec.Service;
import meridian.deploy.state.DeployState;
import meridian.run.VolumeName;
import meridian.run.Volumes;
import meridian.run.Volumes.Volume;
import meridian.server.Refusal;

/** The volumes of applications in their statuses, in the impact of a failure, and in backups. */
record ApplicationVolumes(NodeContext node, DeployState state, Volumes volumes) implements BackupSource {
    private static final Duration DELETE_TIMEOUT = Duration.ofMinutes(5);

    List<Volume> of(String application) {
        return volumes.all().stream()
                .filter(each -> each.name().application().equals(application))
                .toList();
    }

    private Optional<Map.Entry<String, Service>> userOf(VolumeName name) {
        return state.current(name.application()).programs().userOf(name);
    }

    /** Returns the region that has a volume's files. */
    Optional<String> regionOf(VolumeName name) {
        return of(name.application()).stream()
                .filter(volume -> volume.name().equals(name))
                .flatMap(volume -> node.cluster().members().stream()
                        .filter(member -> member.node().name().equals(volume.node())))
                .map(member -> member.site().region())
                .findFirst();
    }

    List<DeployApi.VolumeStatus> statuses(String application) {
        List<Volume> own = of(application);
        Map<VolumeName, Long> usage = volumes.usage(own);
        List<DeployApi.VolumeStatus> statuses = new ArrayList<>();
        for (Volume volume : own) {
            Optional<Map.Entry<String, Service>> user = userOf(volume.name());
            statuses.add(new DeployApi.VolumeStatus(
                    volume.name().name(),
                    user.map(Map.Entry::getKey).orElse(""),
                    volume.node(),
                    usage.get(volume.name()),
                    user.map(each -> each.getValue().process().volumes().get(volume.name()))
                            .map(mount -> mount.bytesMax())
                            .orElse(null),
                    noteOn(volume)));
        }
        return statuses;
    }

    /** Returns what {@code apply} says about each volume. */
    List<String> notices(String application) {
        return of(application).stream()
                .map(volume -> "Volume \"" + volume.name().name() + "\": " + noteOn(volume))
                .toList();
    }

    private String noteOn(Volume volume) {
        return switch (volume.state()) {
            case ATTACHED -> {
                if (!volume.error().isEmpty()) {
                    yield "It has not moved: " + volume.error() + ".";
                }
                yield userOf(volume.name())
                        .map(user -> "If " + volume.node() + " fails, " + user.getKey()
                                + " is down until that returns, or until you restore the volume from a backup.")
                        .orElse("No service has it. It is kept until `meridian app volume delete`.");
            }
            case MOVING -> "It is moving to another node.";
            case RELEASING -> "It is being detached or deleted, once its instance has stopped.";
            case UNREACHABLE -> volume.node() + " is down. Wait for it, or restore the volume from a backup.";
            case MISSING -> "It has no files. Restore it from a backup, or delete it to begin anew.";
        };
    }

    List<ResourceImpact> impacts() {
        return volumes.all().stream()
                .filter(volume -> !volume.node().isEmpty())
                .map(volume -> new ResourceImpact(
                        "volume " + volume.name(),
                        ResourceImpact.readersOf(
                                Releases.PERMISSION, volume.name().application()),
                        failure -> Impact.stops("its only copy is on " + volume.node())
                                .with(failure.includes(volume.node()) ? Impact.Loss.DATA : Impact.Loss.NONE)
                                .when(!failure.spares(volume.node()))))
                .toList();
    }

    /** Returns when the cluster has forgotten them. A node that is down deletes its files when it returns. */
    void deleteAll(String application) {
        of(application).forEach(volume -> volumes.delete(volume.name(), Duration.ZERO));
        volumes.prune(application);
        node.state().catchUp();
        Refusal.unless(
                Poll.until(DELETE_TIMEOUT, () -> of(application).isEmpty()), REFUSED, "Its volumes are still in use.");
    }

    @Override
    public String kind() {
        return "volume";
    }

    @Override
    public ResourceId resourceOf(String item) {
        return ResourceType.APPLICATION.id(VolumeName.parse(item).application());
    }

    /** One machine that is down must not keep the rest of the cluster from its backup. */
    @Override
    public void backUp(Items items) throws InterruptedException {
        for (Volume volume : volumes.all()) {
            String name = volume.name().toString();
            if (volume.state() == Volumes.State.MISSING) {
                items.fail(name, "it has no files");
            } else if (!items.hasDestination(name)) {
                items.fail(name, "backup.regions has no usable destination in its residency");
            } else {
                try {
                    Item item = items.begin(name);
                    AtomicLong bytes = new AtomicLong();
                    volumes.export(volume.name(), part -> {
                        item.write(part);
                        bytes.addAndGet(part.length);
                    });
                    item.finish(Formats.bytes(bytes.get()) + " from " + volume.node());
                } catch (Refusal e) {
                    items.fail(name, e.getMessage());
                }
            }
        }
    }

    /** A volume whose node is down does not count, so that it can be restored on another. */
    @Override
    public boolean exists(String name) {
        VolumeName wanted = VolumeName.parse(name);
        return of(wanted.application()).stream()
                .anyMatch(volume -> volume.name().equals(wanted)
                        && (volume.state() == Volumes.State.ATTACHED || volume.state() == Volumes.State.MOVING));
    }

    @Override
    public void restore(String name, Iterator<byte[]> records) throws InterruptedException {
        // An earlier attempt may have succeeded, and its instance may have written since.
        if (!exists(name)) {
            VolumeName volume = VolumeName.parse(name);
            volumes.restore(
                    volume,
                    userOf(volume).map(user -> user.getValue().regions()).orElse(List.of()),
                    records);
        }
    }
}
