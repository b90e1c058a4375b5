package meridian.edge.service;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import meridian.base.Address;
import meridian.edge.balance.EndpointInfo;

/** One blocking DNS lookup. */
record DnsLookup(DnsNameResolver resolver) {
    private static final int WEIGHT_MAX = 1_000;

    /** @param places sorted, regardless of the order in the response */
    record Response(List<EndpointInfo> places, long timeToLiveSeconds) {}

    /** The lookup failed, or the name does not exist. */
    static final class NotFound extends Exception {
        NotFound(String message) {
            super(message);
        }
    }

    private record Server(int priority, int weight, int port, String host) {}

    private record Found<T>(List<T> values, long timeToLiveSeconds) {}

    Response find(DnsName name) throws NotFound, InterruptedException {
        return switch (name) {
            case DnsName.Host(Address address) -> hosts(address.host(), address.port(), 1);
            case DnsName.Srv(String service) -> servers(service);
        };
    }

    /** Only the targets with the best priority are used; health checks and outlier detection choose among them. */
    private Response servers(String service) throws NotFound, InterruptedException {
        Found<Server> found = request(service, DnsRecordType.SRV, DnsLookup::server);
        int best = found.values().stream().mapToInt(Server::priority).min().orElseThrow();
        List<EndpointInfo> places = new ArrayList<>();
        long timeToLive = found.timeToLiveSeconds();
        for (Server server : found.values()) {
            if (server.priority() == best) {
                Response hosts = hosts(server.host(), server.port(), Math.clamp(server.weight(), 1, WEIGHT_MAX));
                places.addAll(hosts.places());
                timeToLive = Math.min(timeToLive, hosts.timeToLiveSeconds());
            }
        }
        return new Response(sorted(places), timeToLive);
    }

    /** IPv4 if the host has it, else IPv6: a dual-stack host is still one endpoint. */
    private Response hosts(String host, int port, int weight) throws NotFound, InterruptedException {
        Found<String> found;
        try {
            found = request(host, DnsRecordType.A, DnsLookup::host);
        } catch (NotFound _) {
            found = request(host, DnsRecordType.AAAA, DnsLookup::host);
        }
        List<EndpointInfo> places = found.values().stream()
                .map(one -> new EndpointInfo(new Address(one, port), weight, ""))
                .toList();
        return new Response(sorted(places), found.timeToLiveSeconds());
    }

    private static List<EndpointInfo> sorted(List<EndpointInfo> places) {
        return places.stream()
                .distinct()
                .sorted(Comparator.comparing(place -> place.address().toString()))
                .toList();
    }

    private <T> Found<T> request(String name, DnsRecordType type, Function<ByteBuf, T> reader)
            throws NotFound, InterruptedException {
        List<DnsRecord> records;
        try {
            records = resolver.resolveAll(new DefaultDnsQuestion(name, type)).get();
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new NotFound(String.valueOf(cause.getMessage()));
        }
        try {
            List<DnsRawRecord> responses = records.stream()
                    .filter(record -> record.type().equals(type))
                    .filter(DnsRawRecord.class::isInstance)
                    .map(DnsRawRecord.class::cast)
                    .toList();
            if (responses.isEmpty()) {
                throw new NotFound(name + " has no " + type.name() + " records");
            }
            long timeToLive =
                    responses.stream().mapToLong(DnsRecord::timeToLive).min().orElseThrow();
            return new Found<>(
                    responses.stream()
                            .map(response -> reader.apply(response.content()))
                            .toList(),
                    timeToLive);
        } catch (IndexOutOfBoundsException e) {
            throw new NotFound("the answer for " + name + " is damaged: " + e.getMessage());
        } finally {
            records.forEach(ReferenceCountUtil::release);
        }
    }

    private static String host(ByteBuf content) {
        byte[] bytes = new byte[content.readableBytes()];
        content.getBytes(content.readerIndex(), bytes);
        try {
            return InetAddress.getByAddress(bytes).getHostAddress();
        } catch (UnknownHostException e) {
            throw new IndexOutOfBoundsException("an address has " + bytes.length + " bytes");
        }
    }

    /** RFC 2782; some servers compress the name although they should not. */
    private static Server server(ByteBuf content) {
        ByteBuf rest = content.duplicate();
        int priority = rest.readUnsignedShort();
        int weight = rest.readUnsignedShort();
        int port = rest.readUnsignedShort();
        String host = DefaultDnsRecordDecoder.decodeName(rest);
        return new Server(priority, weight, port, host.endsWith(".") ? host.substring(0, host.length() - 1) : host);
    }
}
