package meridian.registry.dns;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.xbill.DNS.ClientSubnetOption;
import org.xbill.DNS.DClass;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.ExtendedErrorCodeOption;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** A parsed query, which encodes its responses: EDNS, the client subnet and truncation. */
record DnsQuery(Message message, InetAddress source, boolean overUdp, boolean recursionAvailable) {
    private static final int UDP_BYTES_DEFAULT = 512;

    /** Avoids IP fragmentation (DNS flag day 2020). */
    private static final int UDP_BYTES_MAX = 1232;

    private static final int RECORD_BYTES_MIN = 16;

    /** Bounds the time of a response on the event loop. */
    static final int RECORDS_MAX = 500;

    Record question() {
        return message.getQuestion();
    }

    /** The response code for a query that cannot be served. */
    OptionalInt error() {
        if (message.getHeader().getOpcode() != Opcode.QUERY) {
            return OptionalInt.of(Rcode.NOTIMP);
        }
        if (message.getSection(Section.QUESTION).size() != 1) {
            return OptionalInt.of(Rcode.FORMERR);
        }
        if (message.getOPT() != null && message.getOPT().getVersion() != 0) {
            return OptionalInt.of(Rcode.BADVERS);
        }
        boolean isTransfer = question().getType() == Type.AXFR || question().getType() == Type.IXFR;
        return isTransfer || question().getDClass() != DClass.IN ? OptionalInt.of(Rcode.REFUSED) : OptionalInt.empty();
    }

    private Optional<ClientSubnetOption> subnet() {
        return Stream.ofNullable(message.getOPT())
                .flatMap(opt -> opt.getOptions(EDNSOption.Code.CLIENT_SUBNET).stream())
                .map(ClientSubnetOption.class::cast)
                .findFirst();
    }

    /** The client on whose behalf a resolver asks. It selects a region, and never grants access. */
    InetAddress client() {
        return subnet().filter(subnet -> subnet.getSourcePrefixLength() > 0)
                .map(ClientSubnetOption::getAddress)
                .orElse(source);
    }

    private int bytesMax() {
        if (!overUdp) {
            return Message.MAXLENGTH;
        }
        return message.getOPT() == null
                ? UDP_BYTES_DEFAULT
                : Math.clamp(message.getOPT().getPayloadSize(), UDP_BYTES_DEFAULT, UDP_BYTES_MAX);
    }

    byte[] respond(int rcode) {
        return begin(rcode, false, false).toWire();
    }

    byte[] truncated() {
        Message response = begin(Rcode.NOERROR, false, false);
        response.getHeader().setFlag(Flags.TC);
        return response.toWire();
    }

    /** A truncated response keeps the records that fit, for clients that cannot use TCP. */
    byte[] respond(Answer answer, boolean dependsOnClient, boolean stale) {
        List<Answer.Item> items = answer.items()
                .limit(Math.min(RECORDS_MAX, bytesMax() / RECORD_BYTES_MIN))
                .distinct()
                .toList();
        int count = items.size();
        while (true) {
            Message response = begin(answer.rcode(), dependsOnClient, stale);
            response.getHeader().setFlag(Flags.AA);
            if (overUdp && count < items.size()) {
                response.getHeader().setFlag(Flags.TC);
            }
            items.subList(0, count).forEach(item -> response.addRecord(item.answer(), Section.ANSWER));
            items.stream()
                    .limit(count)
                    .flatMap(item -> item.additional().stream())
                    .distinct()
                    .forEach(each -> response.addRecord(each, Section.ADDITIONAL));
            if (items.isEmpty()) {
                response.addRecord(answer.soa(), Section.AUTHORITY);
            }
            byte[] bytes = response.toWire();
            if (bytes.length <= bytesMax() || count == 0) {
                return bytes;
            }
            count = count * bytesMax() / bytes.length;
        }
    }

    byte[] relay(Message upstream) {
        Message response = begin(upstream.getRcode(), false, false);
        IntStream.of(Section.ANSWER, Section.AUTHORITY)
                .forEach(section -> upstream.getSection(section).forEach(each -> response.addRecord(each, section)));
        return response.toWire(bytesMax());
    }

    private Message begin(int rcode, boolean dependsOnClient, boolean stale) {
        Message response = new Message(message.getHeader().getID());
        Header header = response.getHeader();
        header.setFlag(Flags.QR);
        header.setOpcode(message.getHeader().getOpcode());
        header.setRcode(rcode & 0xf);
        if (message.getHeader().getFlag(Flags.RD)) {
            header.setFlag(Flags.RD);
        }
        if (recursionAvailable) {
            header.setFlag(Flags.RA);
        }
        if (message.getQuestion() != null) {
            response.addRecord(question(), Section.QUESTION);
        }
        if (message.getOPT() != null) {
            List<EDNSOption> options = new ArrayList<>();
            subnet().ifPresent(each -> options.add(new ClientSubnetOption(
                    each.getSourcePrefixLength(),
                    dependsOnClient ? each.getSourcePrefixLength() : 0,
                    each.getAddress())));
            if (stale) {
                options.add(new ExtendedErrorCodeOption(ExtendedErrorCodeOption.STALE_ANSWER));
            }
            response.addRecord(new OPTRecord(UDP_BYTES_MAX, rcode >>> 4, 0, 0, options), Section.ADDITIONAL);
        }
        return response;
    }
}
