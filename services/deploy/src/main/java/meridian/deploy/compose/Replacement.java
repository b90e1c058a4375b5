package meridian.deploy.compose;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.run.Link;
import meridian.run.Origin;

/**
 * Replaces a container by one of Meridian's resources. PostgreSQL and Redis keep their names, as {@link Link links}. The others get
 * another address and other credentials, so they are only replaced if the variables of all clients can follow.
 */
abstract sealed class Replacement {
    private static final int RESOURCE_NAME_LENGTH_MAX = 40;

    final Container server;
    final String application;

    private Replacement(Container server, String application) {
        this.server = server;
        this.application = application;
    }

    /** @param file the application file so far */
    static Optional<Replacement> of(Container server, String application, ObjectNode file) {
        String image = Origin.repositoryOf(server.image());
        if (image.matches("docker.io/(library/postgres|postgis/postgis|(pgvector|ankane)/pgvector)")) {
            // The names of databases are unique in a cluster.
            String name = file.has("databases") ? nameOfResource(application, server.name) : application;
            return Optional.of(new Postgres(server, application, name));
        }
        if (image.matches("docker.io/(library/redis|valkey/valkey)") && !file.has("cache")) {
            return Optional.of(new Redis(server, application));
        }
        if (image.endsWith("/minio")) {
            return Optional.of(new Minio(server, application));
        }
        return image.matches(".*/(kafka|cp-kafka|redpanda)")
                ? Optional.of(new Kafka(server, application))
                : Optional.empty();
    }

    private static String nameOfResource(String application, String name) {
        return application + "-" + Container.nameFor(name, RESOURCE_NAME_LENGTH_MAX - application.length() - 1);
    }

    /** Says what the container becomes. */
    abstract String describe();

    abstract void declareIn(ObjectNode file);

    /** Returns the new value of a client's variable. */
    abstract String follow(String variable, String value);

    /**
     * Changes the other services so that they reach the resource, unless one of them cannot.
     *
     * @return the reason in that case
     */
    abstract Optional<String> redirect(List<Container> others, List<String> notes);

    /** Returns the value of the first of these variables that the server has. */
    final String setting(String fallback, String... variables) {
        for (String variable : variables) {
            String value = server.env.getOrDefault(variable, "");
            if (!value.isEmpty()) {
                return value;
            }
        }
        return fallback;
    }

    /** Returns whether a text is the server's host with a port, and nothing else. */
    final boolean isHostAndPort(String text) {
        Matcher address = server.addressesIn(text);
        return address.matches() && address.group(2) != null;
    }

    /** Keeps the container's name and port. */
    private abstract static sealed class ByLink extends Replacement {
        ByLink(Container server, String application) {
            super(server, application);
        }

        /** Returns the link for one of the container's names, as its key and its value. */
        abstract Map.Entry<String, String> linkAt(String host);

        /** Returns why the container does more than the resource would. */
        Optional<String> obstacle() {
            return Optional.empty();
        }

        @Override
        final Optional<String> redirect(List<Container> others, List<String> notes) {
            if (obstacle().isPresent()) {
                return obstacle();
            }
            for (Container other : others) {
                for (String host : server.namesUsedBy(other)) {
                    Map.Entry<String, String> link = linkAt(host);
                    if (!Link.isName(link.getKey())) {
                        return Optional.of(link.getKey() + " cannot be the name of a link");
                    }
                    int port = Link.of(link.getKey(), link.getValue()).port();
                    if (server.portsNamedBy(other).stream().anyMatch(each -> each != 0 && each != port)) {
                        return Optional.of(other.key + " expects it at another port than " + port);
                    }
                }
            }
            notes.add(server.key + " becomes " + describe()
                    + ". It keeps its name, and accepts any password. Its data is not copied.");
            if (server.keys.has("ports")) {
                notes.add(
                        ComposeImport.LEFT_OUT + "the ports of " + server.key + ". `meridian app forward` reaches it.");
            }
            // As in Compose, all services get the name, since a program may have it as its default.
            for (Container other : others) {
                server.namesUsedBy(other).stream()
                        .map(this::linkAt)
                        .forEach(link -> other.links.put(link.getKey(), link.getValue()));
                for (Map.Entry<String, String> each : other.env.entrySet()) {
                    String value = follow(each.getKey(), each.getValue());
                    if (!value.equals(each.setValue(value))) {
                        notes.add(each.getKey() + " of " + other.key + " is now the application's user.");
                    }
                }
            }
            return Optional.empty();
        }
    }

    /** Gives the clients the variables of the resource. */
    private abstract static sealed class ByVariables extends Replacement {
        ByVariables(Container server, String application) {
            super(server, application);
        }

        /** Returns what a client still lacks with these variables. */
        abstract Optional<String> missingIn(String values);

        @Override
        final Optional<String> redirect(List<Container> others, List<String> notes) {
            Map<Container, Map<String, String>> changes = new LinkedHashMap<>();
            for (Container client : others.stream().filter(server::isNamedBy).toList()) {
                Container changed = new Container(client.key, client.keys);
                changed.texts.addAll(client.texts);
                client.env.forEach((variable, value) -> changed.env.put(variable, follow(variable, value)));
                if (server.isNamedBy(changed)) {
                    return Optional.of(client.key + " has its address in a command, a file or an unknown form");
                }
                Optional<String> missing = missingIn(String.join("\n", changed.env.values()));
                if (missing.isPresent()) {
                    return Optional.of(client.key + " has no variable for " + missing.get());
                }
                changed.env.entrySet().removeAll(client.env.entrySet());
                changes.put(client, changed.env);
            }
            if (changes.isEmpty()) {
                return Optional.of("no variable has its address");
            }
            notes.add(server.key + " becomes " + describe() + ". Its data is not copied.");
            changes.forEach((client, variables) -> {
                client.env.putAll(variables);
                notes.add(client.key + " reaches it through " + String.join(", ", variables.keySet()) + ".");
            });
            return Optional.empty();
        }
    }

    private static final class Postgres extends ByLink {
        private static final Pattern USER_VARIABLE =
                Pattern.compile("(?i).*(DB|DATABASE|POSTGRES|PG|SQL|DATASOURCE).*(USER|USER_?NAME)");

        private final String name;
        private final String user = setting("postgres", "POSTGRES_USER");
        private final String database = setting(user, "POSTGRES_DB");

        Postgres(Container server, String application, String name) {
            super(server, application);
            this.name = name;
        }

        @Override
        String describe() {
            return "the database " + name + ", in the nodes' version of PostgreSQL";
        }

        @Override
        Optional<String> obstacle() {
            if (server.keys.path("volumes").toString().contains("initdb.d") || server.keys.has("configs")) {
                return Optional.of("it has scripts that run as a superuser");
            }
            if (server.env.keySet().stream().anyMatch(variable -> variable.matches("PGPORT|POSTGRES_(DB|USER)_FILE"))) {
                return Optional.of("it has another port, or its database's name in a file");
            }
            return server.texts.isEmpty() ? Optional.empty() : Optional.of("it has a command of its own");
        }

        @Override
        void declareIn(ObjectNode file) {
            ObjectNode keys = file.withObjectProperty("databases").putObject(name);
            for (String extension : List.of("postgis", "vector")) {
                if (server.image().contains(extension)) {
                    keys.putArray("extensions").add(extension);
                }
            }
        }

        @Override
        Map.Entry<String, String> linkAt(String host) {
            return Map.entry(database.equals(name) ? host : host + "/" + database, "databases." + name);
        }

        /** A link ignores the user, but a program may also name it in SQL, as the owner of what it creates. */
        @Override
        String follow(String variable, String value) {
            return USER_VARIABLE.matcher(variable).matches() && value.equals(user) ? "$(PGUSER)" : value;
        }
    }

    private static final class Redis extends ByLink {
        Redis(Container server, String application) {
            super(server, application);
        }

        @Override
        String describe() {
            return "the application's private cache, which is persistent only with cache.persistence on the nodes";
        }

        /** Job queues expect the default of Redis, which loses no key. */
        @Override
        void declareIn(ObjectNode file) {
            Matcher policy = Pattern.compile("--maxmemory-policy (\\S+)").matcher(String.join(" ", server.texts));
            file.putObject("cache").put("eviction", policy.find() ? policy.group(1) : "noeviction");
        }

        @Override
        Map.Entry<String, String> linkAt(String host) {
            return Map.entry(host, "cache");
        }

        @Override
        String follow(String variable, String value) {
            return value;
        }
    }

    private static final class Minio extends ByVariables {
        private final String user = setting("minioadmin", "MINIO_ROOT_USER", "MINIO_ACCESS_KEY");
        private final String password = setting("minioadmin", "MINIO_ROOT_PASSWORD", "MINIO_SECRET_KEY");
        private final Set<String> buckets = new TreeSet<>();

        Minio(Container server, String application) {
            super(server, application);
        }

        @Override
        String describe() {
            return "the buckets " + String.join(", ", buckets);
        }

        @Override
        void declareIn(ObjectNode file) {
            buckets.forEach(file.withObjectProperty("buckets")::putObject);
        }

        @Override
        String follow(String variable, String value) {
            Matcher url = Pattern.compile("http://([\\w.-]+):\\d+/?").matcher(value);
            if (url.matches() && server.isCalled(url.group(1))) {
                return "$(AWS_ENDPOINT_URL)";
            }
            if (variable.matches("(?i).*(SECRET|PASSWORD).*") && value.equals(password)) {
                return "$(AWS_SECRET_ACCESS_KEY)";
            }
            if (variable.matches("(?i).*(KEY|KEY_?ID|USER)") && value.equals(user)) {
                return "$(AWS_ACCESS_KEY_ID)";
            }
            if (variable.matches("(?i).*BUCKET(_?NAME)?") && value.matches("[a-z0-9.-]+")) {
                String bucket = nameOfResource(application, value);
                buckets.add(bucket);
                return bucket;
            }
            return value;
        }

        @Override
        Optional<String> missingIn(String values) {
            if (!values.contains("$(AWS_ACCESS_KEY_ID)") || !values.contains("$(AWS_SECRET_ACCESS_KEY)")) {
                return Optional.of("its keys");
            }
            return buckets.isEmpty() ? Optional.of("a bucket") : Optional.empty();
        }
    }

    private static final class Kafka extends ByVariables {
        private final Set<String> topics = new TreeSet<>();

        Kafka(Container server, String application) {
            super(server, application);
        }

        @Override
        String describe() {
            return "the topics " + String.join(", ", topics)
                    + ". With access control, its clients must use the variables KAFKA_SASL_*,"
                    + " and their groups' names must begin with " + application + "-";
        }

        @Override
        void declareIn(ObjectNode file) {
            topics.forEach(file.withObjectProperty("topics")::putObject);
        }

        @Override
        String follow(String variable, String value) {
            if (variable.matches("(?i).*TOPIC(_?NAME)?") && value.matches("[\\w.-]+")) {
                String topic = nameOfResource(application, value);
                topics.add(topic);
                return topic;
            }
            return isHostAndPort(value) ? "$(KAFKA_BOOTSTRAP_SERVERS)" : value;
        }

        @Override
        Optional<String> missingIn(String values) {
            return topics.isEmpty() ? Optional.of("a topic") : Optional.empty();
        }
    }
}
