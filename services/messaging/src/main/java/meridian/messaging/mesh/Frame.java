package meridian.messaging.mesh;

import java.util.List;
import meridian.base.Address;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.messaging.route.Delivery;
import meridian.messaging.route.Interest;
import meridian.messaging.route.Message;
import meridian.messaging.route.Subject;

/** What one node sends to another. A <i>version</i> counts the changes of a node's interests. */
sealed interface Frame {
    void write(ByteWriter out);

    static Frame read(ByteReader in) {
        return switch (in.u8()) {
            case 0 -> new Hello(in.text(), Address.parse(in.text()));
            case 1 -> new Subscribed(new Interest(Subject.of(in.byteArray()), in.text(), in.text()), in.number());
            case 2 -> new Synced(in.varint());
            case 3 ->
                new Forward(
                        new NodeId(in.text()),
                        in.u64(),
                        in.varint(),
                        in.varint(),
                        readMessage(in),
                        in.list(() -> new Delivery(new NodeId(in.text()), in.bool(), in.list(in::text))));
            case 4 -> new Barrier(in.varint());
            default -> throw new ByteReader.Malformed("unknown frame");
        };
    }

    private static Message readMessage(ByteReader in) {
        Bytes content = in.bytes();
        return new Message(
                Subject.of(in.byteArray()), Subject.of(in.byteArray()), content, 0, in.number(), content.length());
    }

    /** Begins a session. */
    record Hello(String region, Address clients) implements Frame {
        @Override
        public void write(ByteWriter out) {
            out.u8(0).text(region).text(clients.toString());
        }
    }

    /** @param count 0 when the last subscription has ended */
    record Subscribed(Interest interest, int count) implements Frame {
        @Override
        public void write(ByteWriter out) {
            out.u8(1)
                    .bytes(interest.pattern().bytes())
                    .text(interest.queue())
                    .text(interest.owner())
                    .varint(count);
        }
    }

    /** The receiver confirms it with a message without a subject, which takes the same path as its earlier ones. */
    record Barrier(long id) implements Frame {
        @Override
        public void write(ByteWriter out) {
            out.u8(4).varint(id);
        }

        Message confirmation() {
            return Message.of(Subject.NONE, new ByteWriter(Long.BYTES).u64(id).toBytes());
        }

        static Barrier confirmedBy(Message message) {
            return new Barrier(new ByteReader(message.payload().array()).u64());
        }
    }

    /** The session has carried all interests up to this version. */
    record Synced(long version) implements Frame {
        @Override
        public void write(ByteWriter out) {
            out.u8(2).varint(version);
        }
    }

    /**
     * @param epoch differs for each start of the origin
     * @param deliveries all in the receiver's region; it passes on those of other nodes
     */
    record Forward(NodeId origin, long epoch, long sequence, long version, Message message, List<Delivery> deliveries)
            implements Frame {
        Forward to(List<Delivery> others) {
            return new Forward(origin, epoch, sequence, version, message, others);
        }

        @Override
        public void write(ByteWriter out) {
            out.u8(3).text(origin.name()).u64(epoch).varint(sequence).varint(version);
            out.bytes(message.copy(0, message.length()))
                    .bytes(message.subject().bytes())
                    .bytes(message.reply().bytes())
                    .varint(message.headerLength());
            out.list(
                    deliveries,
                    each -> out.text(each.node().name()).bool(each.plain()).list(each.queues(), out::text));
        }
    }
}
