package meridian.registry;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import meridian.command.Remote;
import meridian.testcluster.TestCluster;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** A DNS client of a node. It does not retry a truncated response. */
record Dig(SimpleResolver resolver) {
    Dig(TestCluster cluster, int node) {
        this(new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), port(cluster, node))));
        resolver.setIgnoreTruncation(true);
        resolver.setTimeout(Duration.ofSeconds(30));
    }

    Dig with(Consumer<SimpleResolver> setting) {
        setting.accept(resolver);
        return this;
    }

    static Message query(String name, String type) {
        return Message.newQuery(Record.newRecord(Name.fromConstantString(name + "."), Type.value(type), DClass.IN));
    }

    Message ask(String name, String type) {
        return resolver.sendAsync(query(name, type)).toCompletableFuture().join();
    }

    List<String> answers(String name, String type) {
        return ask(name, type).getSection(Section.ANSWER).stream()
                .map(Record::rdataToString)
                .toList();
    }

    static int port(TestCluster cluster, int node) {
        return Remote.reported(List.of(cluster.node(node).report().status()), "registry", "dns-listen")
                .getFirst()
                .port();
    }
}
