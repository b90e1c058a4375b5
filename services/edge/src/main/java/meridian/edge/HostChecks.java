package meridian.edge;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.base.Formats;
import meridian.component.Problem;
import meridian.edge.acme.AcmeCertificate;

/** Looks up the hosts for which certificates are ordered, to tell the operator when DNS does not lead to the cluster. */
final class HostChecks {
    static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final int PROBLEMS_MAX = 10;

    private final Function<String, List<InetAddress>> resolver;
    private final Supplier<Set<InetAddress>> ownAddresses;

    /** Has a sentence for each host that was looked up, which is empty if the host leads here. */
    private volatile Map<String, String> findings = Map.of();

    HostChecks(Function<String, List<InetAddress>> resolver, Supplier<Set<InetAddress>> ownAddresses) {
        this.resolver = resolver;
        this.ownAddresses = ownAddresses;
    }

    /** Returns the hosts whose record has been created, or now leads here. It blocks. */
    Set<String> check(List<String> hosts) {
        Set<InetAddress> own = hosts.isEmpty() ? Set.of() : ownAddresses.get();
        Map<String, String> next = new HashMap<>();
        Set<String> improved = new HashSet<>();
        for (String host : hosts) {
            List<InetAddress> found = resolver.apply(host);
            String before = findings.getOrDefault(host, "");
            String now = describe(host, found, own);
            next.put(host, now);
            if ((now.isEmpty() && !before.isEmpty()) || (!found.isEmpty() && before.equals(missing(host)))) {
                improved.add(host);
            }
        }
        findings = next;
        return improved;
    }

    private static String describe(String host, List<InetAddress> found, Set<InetAddress> own) {
        if (found.isEmpty()) {
            return missing(host);
        }
        if (found.stream().anyMatch(own::contains)) {
            return "";
        }
        return "In DNS " + host + " has the address " + found.getFirst().getHostAddress()
                + ". Unless that forwards the ports 80 and 443 to the nodes, point the record at a node.";
    }

    private static String missing(String host) {
        return "DNS has no record for " + host + ": create one with the address of a node.";
    }

    /** Says why a certificate is missing or overdue. The authority's own message may quote a server, so only the log has it. */
    String explain(AcmeCertificate certificate) {
        for (String host : certificate.config().domains()) {
            String finding = findings.getOrDefault(host, "");
            if (!finding.isEmpty()) {
                return finding;
            }
        }
        return certificate.status().error().isEmpty()
                ? "It is being ordered."
                : "The last attempt failed; node.log of the node that made it has the error.";
    }

    List<Problem> problems(List<AcmeCertificate> certificates) {
        List<Problem> problems = new ArrayList<>();
        for (AcmeCertificate each : certificates) {
            AcmeCertificate.Status status = each.status();
            String hosts = Formats.list(each.config().domains());
            if (status.expires().isEmpty()) {
                problems.add(Problem.warning("The gateway has no certificate yet for " + hosts, explain(each)));
            } else if (!status.error().isEmpty()) {
                problems.add(Problem.warning(
                        "The gateway cannot renew its certificate for " + hosts + ", which expires at "
                                + status.expires().get(),
                        explain(each)));
            } else if (each.config().domains().stream()
                    .anyMatch(host -> missing(host).equals(findings.get(host)))) {
                problems.add(Problem.warning("Clients cannot find " + hosts, explain(each)));
            }
        }
        return problems.stream().limit(PROBLEMS_MAX).toList();
    }
}
