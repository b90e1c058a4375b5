package meridian.kafka.backup;

import static meridian.kafka.LocalTopics.await;
import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Formats;
import meridian.base.Hashes;
import meridian.base.NodeId;
import meridian.base.Poll;
import meridian.cluster.Residency;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.cluster.Rpc;
import meridian.component.BackupSource;
import meridian.component.Header;
import meridian.component.NodeContext;
import meridian.component.RestoreFilter;
import meridian.component.Topics;
import meridian.kafka.HomeAssignment;
import meridian.kafka.LocalTopics;
import meridian.kafka.RunningBroker;
import meridian.kafka.TopicKind;
import meridian.kafka.broker.AdminLease;
import meridian.kafka.broker.BrokerApi;
import meridian.kafka.broker.Messages;
import meridian.kafka.broker.PartitionReader;
import meridian.kafka.membership.BrokerMap;
import meridian.kafka.membership.BrokerRegistry;
import meridian.kafka.placement.ReplicationFactor;
import meridian.server.Refusal;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** Topics in backups: a description, and then each partition's committed messages and an empty record. */
public final class TopicSource implements BackupSource {

    private static final Rpc.Codec<Description> JSON = Rpc.Codec.json(Description.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Without compaction, so many offsets are read only once. */
    private static final long SECTION_OFFSETS = 1 << 14;

    /** Sections are nested, so that a backup has to look at only a few of a large partition's. */
    private static final int SECTIONS_PER_PARENT = 8;

    /** The messages at this many last offsets identify a section. Those of aborted transactions do not count. */
    private static final int IDENTIFYING_OFFSETS = 64;

    /** While a topic is restored: its batches are not those that it once accepted, and its start offset must be settable. */
    private static final Map<String, String> RESTORING = Map.of(
            "max.message.bytes",
            Integer.toString(64 << 20),
            "segment.bytes",
            Integer.toString(128 << 20),
            "cleanup.policy",
            "delete",
            "retention.ms",
            "-1",
            "retention.bytes",
            "-1");

    private final NodeContext node;
    private final BrokerRegistry registry;
    private final Runnable start;
    private final Supplier<Optional<RunningBroker>> broker;
    private final Rpc<Messages, Boolean> appends;

    /** @param followsCluster whether it gets more replicas in a larger cluster */
    private record Description(
            String name,
            int replicas,
            boolean followsCluster,
            Map<String, String> settings,
            List<Topics.Range> partitions,
            List<GroupBackup> groups) {}

    public TopicSource(
            NodeContext node, BrokerRegistry registry, Runnable start, Supplier<Optional<RunningBroker>> broker) {
        this.node = node;
        this.registry = registry;
        this.start = start;
        this.broker = broker;
        this.appends = node.cluster()
                .rpc(
                        Rpc.Spec.bulk("kafka-restore", Messages.class, Boolean.class),
                        messages -> await(running().call(BrokerApi.IMPORT, messages)));
    }

    @Override
    public String kind() {
        return TopicKind.IN_BACKUPS;
    }

    @Override
    public ResourceId resourceOf(String item) {
        return ResourceType.TOPIC.id(item);
    }

    private RunningBroker running() {
        start.run();
        Poll.until(TIMEOUT, () -> broker.get().isPresent());
        return broker.get().orElseThrow(LocalTopics::notReady);
    }

    private AdminLease connect() {
        return new AdminLease(Admin.create(running().client()));
    }

    private static Set<String> names(Admin admin) {
        return new TreeSet<>(await(admin.listTopics().names()));
    }

    @Override
    public boolean exists(String name) {
        try (AdminLease lease = connect()) {
            return names(lease.admin()).contains(name);
        }
    }

    /** The groups' offsets are read first: after a restore consumers may repeat messages, but miss none. */
    @Override
    public void backUp(Items items) {
        if (registry.read().isEmpty()) {
            return;
        }
        try (AdminLease lease = connect()) {
            Map<String, List<GroupBackup>> groups = GroupBackup.readAll(lease.admin());
            List<String> errors = new ArrayList<>();
            for (String name : names(lease.admin())) {
                try {
                    // Tiered storage's own topic describes segments that a restored cluster does not have.
                    if (!name.equals("__remote_log_metadata")) {
                        backUp(lease.admin(), name, groups.getOrDefault(name, List.of()), items.begin(name));
                    }
                } catch (Refusal e) {
                    if (names(lease.admin()).contains(name)) {
                        errors.add(name + ": " + e.getMessage());
                    }
                }
            }
            Refusal.unless(errors.isEmpty(), REFUSED, errors.stream().limit(3).collect(Collectors.joining(" ")));
        } finally {
            broker.get().ifPresent(open -> open.call(BrokerApi.EXPORT, PartitionReader.Range.NONE));
        }
    }

    private void backUp(Admin admin, String name, List<GroupBackup> groups, Item item) {
        TopicDescription topic = describe(admin, name);
        List<TopicPartition> partitions = topic.partitions().stream()
                .map(each -> new TopicPartition(name, each.partition()))
                .toList();
        Map<TopicPartition, Long> starts = LocalTopics.offsets(admin, partitions, OffsetSpec.earliest());
        Map<TopicPartition, Long> ends = LocalTopics.offsets(admin, partitions, OffsetSpec.latest());
        List<Topics.Range> ranges = partitions.stream()
                .map(each -> new Topics.Range(starts.getOrDefault(each, 0L), ends.getOrDefault(each, 0L)))
                .toList();
        Map<String, String> settings = settings(admin, resource(name), ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG);
        settings.keySet().removeIf(key -> key.endsWith(".throttled.replicas"));
        int replicas = topic.partitions().stream()
                .mapToInt(each -> each.replicas().size())
                .min()
                .orElseThrow();
        item.write(JSON.encode()
                .apply(new Description(
                        name,
                        replicas,
                        replicas >= registry.require().replicationFactor()
                                && !(replicas == 1 && ReplicationFactor.isSingleReplica(settings)),
                        settings,
                        ranges,
                        Stream.concat(Stream.of(GroupBackup.ofQueue(admin, name)), groups.stream())
                                .toList())));
        for (int partition = 0; partition < ranges.size(); partition++) {
            Topics.Range offsets = ranges.get(partition);
            PartitionReader.Range range = new PartitionReader.Range(name, partition, offsets.start(), offsets.end());
            if (isCompacted(settings)) {
                copy(range, item::write);
            } else {
                copyInSections(topic, range, item);
            }
            item.writeEmpty();
        }
        item.finish(String.join(
                ", ",
                Formats.count(ranges.size(), "partition"),
                Formats.count(
                        ranges.stream()
                                .mapToLong(each -> each.end() - each.start())
                                .sum(),
                        "offset"),
                Formats.count(groups.size(), "group")));
    }

    private static boolean isCompacted(Map<String, String> settings) {
        return settings.getOrDefault("cleanup.policy", "").contains("compact");
    }

    private void copyInSections(TopicDescription topic, PartitionReader.Range all, Records out) {
        long size = SECTION_OFFSETS;
        while (size * SECTIONS_PER_PARENT < all.to() - all.from()) {
            size *= SECTIONS_PER_PARENT;
        }
        for (long from = all.from(); from < all.to(); ) {
            long to = Math.min(all.to(), (from / size + 1) * size);
            PartitionReader.Range section = new PartitionReader.Range(all.topic(), all.partition(), from, to);
            out.writeImmutable(identity(topic, section), records -> {
                if (section.to() - section.from() > SECTION_OFFSETS) {
                    copyInSections(topic, section, records);
                } else {
                    copy(section, records::write);
                }
            });
            from = to;
        }
    }

    /** The offsets are not enough: after a loss, or after all machines were reverted, other messages get them. */
    private String identity(TopicDescription topic, PartitionReader.Range section) {
        MessageDigest last = Hashes.sha256();
        long from = Math.max(section.from(), section.to() - IDENTIFYING_OFFSETS);
        copy(new PartitionReader.Range(section.topic(), section.partition(), from, section.to()), last::update);
        return "topic %s %d %d %d %s"
                .formatted(
                        topic.topicId(),
                        section.partition(),
                        section.from(),
                        section.to(),
                        HexFormat.of().formatHex(last.digest()));
    }

    private void copy(PartitionReader.Range range, Consumer<byte[]> out) {
        for (long from = range.from(); from < range.to(); ) {
            Messages page = await(running()
                    .call(
                            BrokerApi.EXPORT,
                            new PartitionReader.Range(range.topic(), range.partition(), from, range.to())));
            page.encoded().forEach(out);
            from = page.end();
        }
    }

    /** A copy under another name gets no group offsets, since the groups still read the original. */
    @Override
    public void restore(String name, Iterator<byte[]> records) {
        Description topic = JSON.decode().apply(records.next());
        Optional<Predicate<List<Header>>> kept =
                RestoreFilter.of(node).flatMap(filter -> filter.messages(name, isCompacted(topic.settings)));
        try (AdminLease lease = connect()) {
            Admin admin = lease.admin();
            recreate(admin, name, topic);
            for (int partition = 0; partition < topic.partitions.size(); partition++) {
                restore(
                        admin,
                        new TopicPartition(name, partition),
                        topic.partitions.get(partition),
                        BackupSource.untilEmpty(records)
                                .filter(message -> kept.isEmpty() || kept.get().test(headers(message)))
                                .iterator());
            }
            configure(admin, resource(name), RESTORING.keySet(), topic.settings);
            if (name.equals(topic.name)) {
                topic.groups.forEach(group -> group.restore(admin, name));
            }
        }
    }

    private static List<Header> headers(byte[] message) {
        return Stream.of(Messages.decode(message).headers())
                .filter(header -> header.value() != null)
                .map(header ->
                        new Header(header.key(), Bytes.wrap(header.value()).toUtf8()))
                .toList();
    }

    private void recreate(Admin admin, String name, Description topic) {
        if (names(admin).contains(name)) {
            await(admin.deleteTopics(List.of(name)).all());
        }
        Map<String, String> settings = new HashMap<>(topic.settings);
        settings.putAll(RESTORING);
        BrokerMap brokers = registry.require();
        int fewest = topic.followsCluster ? brokers.replicationFactor() : 1;
        int replicas = Math.clamp(topic.replicas, fewest, brokers.brokers().size());
        Residency residency = node.residencies().of(Topics.id(name));
        int allowed =
                node.cluster().nodes(member -> residency.allows(member.site())).size();
        Poll.until(
                TIMEOUT,
                () -> !residency.restricts()
                        || HomeAssignment.brokers(admin, residency).size() >= Math.min(replicas, allowed));
        NewTopic wanted = residency.restricts()
                ? new NewTopic(name, HomeAssignment.within(admin, residency, topic.partitions.size(), replicas))
                : new NewTopic(name, topic.partitions.size(), (short) replicas);
        Uuid id = await(admin.createTopics(List.of(wanted.configs(settings))).topicId(name));
        Poll.until(
                TIMEOUT,
                () -> await(admin.listTopics().listings()).stream()
                        .anyMatch(each -> each.topicId().equals(id)));
    }

    private void restore(Admin admin, TopicPartition partition, Topics.Range range, Iterator<byte[]> messages) {
        NodeId leader = leader(admin, partition);
        BiConsumer<List<byte[]>, Long> append = (batch, end) -> await(
                appends.call(leader, new Messages(partition.topic(), partition.partition(), batch, end), TIMEOUT));
        List<byte[]> batch = new ArrayList<>();
        long next = 0;
        for (int bytes = 0; messages.hasNext(); ) {
            byte[] message = messages.next();
            if (!batch.isEmpty()
                    && (bytes + message.length > PartitionReader.PAGE_BYTES
                            || Messages.offset(message) - Messages.offset(batch.getFirst()) > Integer.MAX_VALUE)) {
                append.accept(batch, next);
                batch.clear();
                bytes = 0;
            }
            batch.add(message);
            bytes += message.length;
            next = Messages.offset(message) + 1;
        }
        if (!batch.isEmpty()) {
            append.accept(batch, next);
        }
        if (next < range.end()) {
            append.accept(List.of(), range.end());
        }
        if (range.start() > 0) {
            await(admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(range.start())))
                    .all());
        }
    }

    private NodeId leader(Admin admin, TopicPartition partition) {
        int id = Optional.ofNullable(describe(admin, partition.topic())
                        .partitions()
                        .get(partition.partition())
                        .leader())
                .map(found -> found.id())
                .orElse(-1);
        return registry.require().brokers().entrySet().stream()
                .filter(each -> each.getValue().id() == id)
                .map(each -> new NodeId(each.getKey()))
                .findFirst()
                .orElseThrow(() -> new Refusal(UNAVAILABLE, "Partition " + partition + " has no leader."));
    }

    private static TopicDescription describe(Admin admin, String topic) {
        return Objects.requireNonNull(
                await(admin.describeTopics(List.of(topic)).allTopicNames()).get(topic));
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    public static Map<String, String> settings(Admin admin, ConfigResource resource, ConfigEntry.ConfigSource source) {
        return await(admin.describeConfigs(List.of(resource)).all()).values().stream()
                .flatMap(config -> config.entries().stream())
                .filter(entry -> entry.source() == source && entry.value() != null)
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value, (first, _) -> first, TreeMap::new));
    }

    /** A key without a value returns to its default. */
    static void configure(Admin admin, ConfigResource resource, Set<String> keys, Map<String, String> values) {
        await(admin.incrementalAlterConfigs(Map.of(
                        resource,
                        keys.stream()
                                .map(key -> new AlterConfigOp(
                                        new ConfigEntry(key, values.get(key)),
                                        values.containsKey(key)
                                                ? AlterConfigOp.OpType.SET
                                                : AlterConfigOp.OpType.DELETE))
                                .toList()))
                .all());
    }
}
