package meridian.deploy.compose;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.run.Origin;

/**
 * Replaces a container by one of Meridian's resources. That has another address and other credentials, so it is only done if the
 * variables of all clients can follow.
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

    /** Returns what a client still lacks with these variables. */
    abstract Optional<String> missingIn(String values);

    /** Returns why the container does more than the resource would. */
    Optional<String> obstacle() {
        return Optional.empty();
    }

    /**
     * Changes the variables of its clients, unless one of them cannot follow.
     *
     * @return the reason in that case
     */
    final Optional<String> redirect(List<Container> clients, List<String> notes) {
        Map<Container, Map<String, String>> changes = new LinkedHashMap<>();
        for (Container client : clients) {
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
        notes.add(server.key + " becomes " + describe() + ". Its data is not copied.");
        changes.forEach((client, variables) -> {
            client.env.putAll(variables);
            notes.add(client.key + " reaches it through " + String.join(", ", variables.keySet()) + ".");
        });
        return Optional.empty();
    }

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

    private static final class Postgres extends Replacement {
        private static final Pattern URL = Pattern.compile(
                "(?<scheme>(?:jdbc:)?postgres(?:ql)?(?:\\+\\w+)?://)(?<login>.*@)?(?<host>[\\w.-]+)(?::\\d+)?(?:/(?<database>[^?]*))?(?:\\?(?<query>.*))?");

        private static final Pattern OF_DATABASE = Pattern.compile("(?i).*(DB|DATABASE|POSTGRES|PG|SQL|DATASOURCE).*");

        private final String name;
        private final String user = setting("postgres", "POSTGRES_USER");
        private final String password = setting("", "POSTGRES_PASSWORD");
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
        String follow(String variable, String value) {
            Matcher url = URL.matcher(value);
            if (url.matches() && server.isCalled(url.group("host"))) {
                return followUrl(url);
            }
            if (server.isHostIn(variable, value)) {
                return "$(PGHOST)";
            }
            if (isHostAndPort(value)) {
                return "$(PGHOST):$(PGPORT)";
            }
            if (!OF_DATABASE.matcher(variable).matches()) {
                return value;
            }
            if (variable.matches("(?i).*PORT") && value.equals("5432")) {
                return "$(PGPORT)";
            }
            if (variable.matches("(?i).*(USER|USER_?NAME)") && value.equals(user)) {
                return "$(PGUSER)";
            }
            if (variable.matches("(?i).*(PASS|PWD).*") && value.equals(password)) {
                return "$(PGPASSWORD)";
            }
            return variable.matches("(?i).*(NAME|DATABASE|(POSTGRES|POSTGRESQL|PG)_?DB)") && value.equals(database)
                    ? name
                    : value;
        }

        /** The variables of libpq choose TLS where the cluster has it, so the URL must not turn that off. */
        private String followUrl(Matcher url) {
            String wanted = url.group("database");
            if (wanted != null && !wanted.isEmpty() && !wanted.equals(database)) {
                return url.group();
            }
            List<String> parameters = new ArrayList<>();
            for (String each : url.group("query") == null
                    ? new String[0]
                    : url.group("query").split("&", -1)) {
                if (each.startsWith("user=") || each.startsWith("password=")) {
                    parameters.add(each.startsWith("user=") ? "user=$(PGUSER)" : "password=$(PGPASSWORD)");
                } else if (!each.matches("(?i)ssl(mode)?=.*")) {
                    parameters.add(each);
                }
            }
            return url.group("scheme") + (url.group("login") == null ? "" : "$(PGUSER):$(PGPASSWORD)@")
                    + "$(PGHOST):$(PGPORT)/" + name + (parameters.isEmpty() ? "" : "?" + String.join("&", parameters));
        }

        @Override
        Optional<String> missingIn(String values) {
            if (!values.contains("$(PGUSER)") || !values.contains("$(PGPASSWORD)")) {
                return Optional.of("its user or its password");
            }
            boolean hasName = database.equals(name)
                    || values.contains("$(PGPORT)/" + name)
                    || values.lines().anyMatch(name::equals);
            return hasName ? Optional.empty() : Optional.of("the name of its database");
        }
    }

    private static final class Redis extends Replacement {
        private static final Pattern URL = Pattern.compile("redis://(?:.*@)?([\\w.-]+)(?::\\d+)?([/?].*)?");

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
        String follow(String variable, String value) {
            Matcher url = URL.matcher(value);
            if (url.matches() && server.isCalled(url.group(1))) {
                return "$(REDIS_URL)" + (url.group(2) == null ? "" : url.group(2));
            }
            if (server.isHostIn(variable, value)) {
                return "$(REDIS_HOST)";
            }
            if (isHostAndPort(value)) {
                return "$(REDIS_HOST):$(REDIS_PORT)";
            }
            if (variable.matches("(?i).*(REDIS|VALKEY).*PORT")) {
                return "$(REDIS_PORT)";
            }
            return variable.matches("(?i).*(REDIS|VALKEY).*(PASS|PASSWORD|PASSWD|PWD)") ? "$(REDISCLI_AUTH)" : value;
        }

        @Override
        Optional<String> missingIn(String values) {
            return values.contains("$(REDIS_HOST)") && !values.contains("$(REDISCLI_AUTH)")
                    ? Optional.of("a password or a URL")
                    : Optional.empty();
        }
    }

    private static final class Minio extends Replacement {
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

    private static final class Kafka extends Replacement {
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
