package meridian.postgres;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import meridian.access.Permission;
import meridian.api.ResourceKind;
import meridian.base.Address;
import meridian.base.Formats;
import meridian.command.CommandEntry;
import meridian.component.Chart;
import meridian.component.ClientProtocol;
import meridian.component.Component;
import meridian.component.ConsolePage;
import meridian.component.LinkServer;
import meridian.component.Meters;
import meridian.component.NodeContext;
import meridian.component.PortSpec;
import meridian.component.RunningComponent;
import meridian.postgres.RunningPostgres.Details;
import meridian.postgres.catalog.PostgresConfig;
import meridian.postgres.command.LibpqVariables;
import meridian.postgres.command.SqlCommands;
import meridian.postgres.proxy.Frontend;
import meridian.postgres.server.Login;
import meridian.server.PortConfig;
import meridian.server.config.Fields;

/** Runs PostgreSQL from the system's packages, with failover, Meridian's users, and backups. */
public final class PostgresComponent implements Component<PostgresConfig> {
    @Override
    public String name() {
        return "postgres";
    }

    @Override
    public String meaning() {
        return "PostgreSQL databases with failover and backups.";
    }

    @Override
    public PostgresConfig configure(Fields section) {
        return PostgresConfig.read(section);
    }

    @Override
    public List<String> resourceKinds() {
        return List.of(Login.KIND);
    }

    @Override
    public List<PortSpec> ports() {
        return List.of(PostgresConfig.PORTS);
    }

    @Override
    public Optional<PortConfig> port(PostgresConfig config) {
        return Optional.of(config.port());
    }

    @Override
    public Optional<ClientProtocol> protocol() {
        return Optional.of(new PostgresProtocol());
    }

    @Override
    public Optional<ConsolePage> page() {
        return Optional.of(new ConsolePage(
                "postgres",
                "PostgreSQL",
                List.of(Login.KIND),
                Details.class,
                nodes -> new ConsolePage.Headline(
                        Formats.count(ConsolePage.sum(nodes, Details::primaries), "database"),
                        Formats.count(ConsolePage.sum(nodes, Details::connections), "connection"))));
    }

    @Override
    public List<Chart> charts() {
        return List.of(Chart.gauge(
                "postgresConnections", "PostgreSQL connections", "", Meters.of("meridian.postgres.connections"), 1));
    }

    @Override
    public List<ResourceKind<?, ?>> resources() {
        return List.of(DatabaseKind.KIND);
    }

    @Override
    public List<CommandEntry> commands() {
        return List.of(SqlCommands.group());
    }

    /** Databases are not in a backup of the cluster. */
    @Override
    public List<String> stateNotRestored() {
        return List.of("");
    }

    @Override
    public RunningComponent start(PostgresConfig config, NodeContext node) {
        return new RunningPostgres(config, node);
    }

    private static final class PostgresProtocol implements ClientProtocol {
        private static final ClientProtocol.DevOption DATABASE =
                new ClientProtocol.DevOption("database", "NAME", "Create this PostgreSQL database.");

        @Override
        public String name() {
            return "postgres";
        }

        @Override
        public String url(Address address, boolean tls) {
            return "postgresql://" + address;
        }

        @Override
        public Map<String, String> variables(ClientProtocol.Target target) {
            Map<String, String> variables = new LinkedHashMap<>(LibpqVariables.of(target));
            String database = databaseOf(target);
            // Programs that have a database of their own would use the URL, so one without a database gets none.
            if (!database.isEmpty()) {
                variables.put(LibpqVariables.DATABASE, database);
                variables.put(LibpqVariables.URL, LibpqVariables.url(target, database));
            }
            return variables;
        }

        private static String databaseOf(ClientProtocol.Target target) {
            return target.instance()
                    .map(instance -> instance.variables().get(LibpqVariables.DATABASE))
                    .orElse("");
        }

        @Override
        public Map<String, String> selection(List<Permission> permissions) {
            List<String> databases = permissions.stream()
                    .filter(each -> each.kind().equals(DatabaseKind.KIND.permission())
                            && each.end().isEmpty())
                    .map(each -> each.name().toUtf8())
                    .distinct()
                    .toList();
            return databases.size() == 1 ? Map.of(LibpqVariables.DATABASE, databases.getFirst()) : Map.of();
        }

        @Override
        public Set<String> credentialVariables() {
            Set<String> names = new HashSet<>(ClientProtocol.super.credentialVariables());
            names.add(LibpqVariables.URL);
            return names;
        }

        @Override
        public Map<String, String> springProperties(ClientProtocol.Target target) {
            Map<String, String> properties = new TreeMap<>();
            properties.put("spring.datasource.url", jdbcUrl(target));
            properties.put(
                    "spring.datasource.username",
                    target.login().map(ClientProtocol.Login::user).orElse(LibpqVariables.DEFAULT_USER));
            target.login().ifPresent(login -> properties.put("spring.datasource.password", login.token()));
            return properties;
        }

        /** JDBC ignores {@code PGDATABASE}, so the URL repeats it. A URL without a database leads to the user's only one. */
        private static String jdbcUrl(ClientProtocol.Target target) {
            String hosts = target.addresses().stream().map(Address::toString).collect(Collectors.joining(","));
            String url =
                    "jdbc:postgresql://" + hosts + "/" + URLEncoder.encode(databaseOf(target), StandardCharsets.UTF_8);
            if (target.tls().isEmpty()) {
                return url;
            }
            String authorities =
                    target.tls().get().authorities().toAbsolutePath().toString();
            return url + "?sslmode=verify-full&sslrootcert=" + URLEncoder.encode(authorities, StandardCharsets.UTF_8);
        }

        @Override
        public void reset(NodeContext node) {
            Instances host = node.services().use(Provisioning.class).host();
            host.catalog()
                    .all()
                    .forEach(database ->
                            Truncation.run(host.require(database.id()).data()));
        }

        @Override
        public Optional<LinkServer> linkServer(NodeContext node) {
            return node.services().find(Frontend.class).map(LinkServer.class::cast);
        }

        @Override
        public boolean isLazyInDev() {
            return true;
        }

        @Override
        public List<ClientProtocol.DevOption> devOptions() {
            return List.of(DATABASE);
        }

        @Override
        public void configureDev(
                ObjectNode section, String advertisedHost, Function<ClientProtocol.DevOption, List<String>> options) {
            section.put("create-on-connect", true);
        }

        @Override
        public void seed(NodeContext node, Address address, Function<ClientProtocol.DevOption, List<String>> options) {
            options.apply(DATABASE)
                    .forEach(name -> node.services().use(Provisioning.class).ensure(name, name));
        }
    }
}
