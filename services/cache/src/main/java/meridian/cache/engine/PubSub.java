package meridian.cache.engine;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import meridian.base.ShrinkingMap;
import meridian.cache.data.UndoLog;

/** The registry of pub/sub subscriptions. */
public final class PubSub {
    private final Map<Kind, Map<Topic, Set<Client>>> byKind = new EnumMap<>(Kind.class);
    private final Outbox outbox;

    PubSub(Outbox outbox) {
        this.outbox = outbox;
    }

    /** The kind of subscription. */
    public enum Kind {
        CHANNEL(""),
        PATTERN("p"),
        SHARD("s");

        private final String letter;

        Kind(String letter) {
            this.letter = letter;
        }

        /** The prefix of its command names. */
        public String letter() {
            return letter;
        }
    }

    /** A channel or pattern. Comparable, so that hash collisions do not slow a map down. */
    public static final class Topic implements Comparable<Topic> {
        private final Kind kind;
        private final byte[] name;

        public Topic(Kind kind, byte[] name) {
            this.kind = kind;
            this.name = name;
        }

        public Kind kind() {
            return kind;
        }

        public byte[] name() {
            return name;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Topic topic && topic.kind == kind && Arrays.equals(topic.name, name);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(name) * 31 + kind.hashCode();
        }

        @Override
        public int compareTo(Topic other) {
            return kind == other.kind ? Arrays.compare(name, other.name) : kind.compareTo(other.kind);
        }
    }

    private Map<Topic, Set<Client>> subscribers(Kind kind) {
        return byKind.computeIfAbsent(kind, _ -> new HashMap<>());
    }

    public void subscribe(Client client, Topic topic) {
        client.subscribe(topic);
        subscribers(topic.kind)
                .computeIfAbsent(topic, _ -> ShrinkingMap.newSet())
                .add(client);
    }

    public void unsubscribe(Client client, Topic topic) {
        client.unsubscribe(topic);
        Set<Client> left = subscribers(topic.kind).get(topic);
        if (left != null) {
            left.remove(client);
            if (left.isEmpty()) {
                subscribers(topic.kind).remove(topic);
            }
        }
    }

    void forget(Client client) {
        for (Kind kind : Kind.values()) {
            of(client, kind).forEach(topic -> unsubscribe(client, topic));
        }
    }

    /** What the client has subscribed to. */
    public List<Topic> of(Client client, Kind kind) {
        return List.copyOf(client.topics(kind));
    }

    /** As reported to clients: channels and patterns count together. */
    public int count(Client client, Kind kind) {
        return kind == Kind.SHARD
                ? client.topics(kind).size()
                : client.topics(Kind.CHANNEL).size()
                        + client.topics(Kind.PATTERN).size();
    }

    public int subscribers(Topic topic) {
        return subscribers(topic.kind).getOrDefault(topic, Set.of()).size();
    }

    /** All topics with subscribers. */
    public List<Topic> all(Kind kind) {
        return List.copyOf(subscribers(kind).keySet());
    }

    /** Returns the number of receivers. */
    int publish(Kind kind, byte[] channel, byte[] message) {
        Set<Client> listening = subscribers(kind).getOrDefault(new Topic(kind, channel), Set.of());
        int reported = report(listening, kind, channel, message);
        if (kind == Kind.CHANNEL) {
            for (Map.Entry<Topic, Set<Client>> each : subscribers(Kind.PATTERN).entrySet()) {
                if (matches(each.getKey(), channel, each.getValue())) {
                    reported += report(each.getValue(), Kind.PATTERN, each.getKey().name, channel, message);
                }
            }
        }
        return reported;
    }

    /** Subscribers of a pattern that is too complex are disconnected, so that it does not fail the publisher. */
    private boolean matches(Topic pattern, byte[] channel, Set<Client> subscribers) {
        try {
            return Pattern.matches(pattern.name, channel);
        } catch (CommandError _) {
            subscribers.forEach(Client::close);
            subscribers.forEach(outbox::add);
            return false;
        }
    }

    private int report(Set<Client> clients, Kind kind, byte[]... parts) {
        String what = kind.letter + "message";
        long bytes = Args.bytes(parts);
        Consumer<Reply> message = reply -> {
            reply.push(1 + parts.length);
            reply.bulk(what);
            for (byte[] part : parts) {
                reply.bulk(part);
            }
        };
        if (UndoLog.isRecording()) {
            UndoLog.onCommit(() -> report(clients, kind, parts));
            return clients.size();
        }
        int reported = 0;
        for (Client client : clients) {
            reported += outbox.push(client, bytes, message) ? 1 : 0;
        }
        return reported;
    }
}
