package meridian.autoscale.spec;

import java.time.Duration;
import java.util.Optional;
import meridian.run.PlainProcess;
import meridian.run.ProcessSpec;
import meridian.run.ProcessTemplate;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** Describes what a target scales: processes, a Kubernetes workload, a webhook's service or a pipeline. */
public sealed interface Workload {
    /** Returns the key in the file. */
    String driver();

    /** Returns the default time between decisions. */
    Duration interval();

    record Processes(ProcessTemplate template) implements Workload {
        static Processes read(Fields fields, String target) {
            ProcessSpec spec = ProcessSpec.read(fields, ProcessSpec.Role.TARGET, ProcessSpec.UNLIMITED);
            String directory = fields.value("directory", ProcessSpec.PATH, "/", "The working directory.");
            Optional<String> account = fields.optional(
                    "account",
                    Kinds.TEXT,
                    "A user of the cluster. Instances get the variables of `meridian env` for it.");
            Optional<String> service =
                    fields.optional("service", Target.NAME, "Its name in the registry. Default: the target's.");
            return new Processes(new PlainProcess(spec, service.orElse(target), account.orElse(null), directory));
        }

        @Override
        public String driver() {
            return "process";
        }

        @Override
        public Duration interval() {
            return Duration.ofMillis(500);
        }
    }

    record Kubernetes(String endpoint, String apiVersion, String namespace, String resource, String name)
            implements Workload {
        /**
         * The name of the default endpoint. Unless the node configures it, it is the API server of the node's own pod.
         */
        public static final String DEFAULT_ENDPOINT = "kubernetes";

        private static final String SEGMENT = "[a-z0-9][a-z0-9.-]*";
        private static final Kind<String> NAME = Kinds.matching(SEGMENT, "a Kubernetes name", "shop");
        private static final Kind<String> API_VERSION =
                Kinds.matching(SEGMENT + "(/" + SEGMENT + ")?", "an API version such as apps/v1", "apps/v1");

        static Kubernetes read(Fields fields) {
            return new Kubernetes(
                    fields.value("endpoint", Kinds.NAME, DEFAULT_ENDPOINT, "The API server, in autoscale.endpoints."),
                    fields.value("api-version", API_VERSION, "apps/v1", "The workload's API group and version."),
                    fields.value("namespace", NAME, "default", "The workload's namespace."),
                    fields.value(
                            "resource", NAME, "deployments", "A resource with a scale subresource, in the plural."),
                    fields.required("name", NAME, "The workload's name."));
        }

        @Override
        public String driver() {
            return "kubernetes";
        }

        @Override
        public Duration interval() {
            return Duration.ofSeconds(1);
        }
    }

    record Webhook(String endpoint) implements Workload {
        static Webhook read(Fields fields) {
            return new Webhook(fields.required("endpoint", Kinds.NAME, "The receiver, in autoscale.endpoints."));
        }

        @Override
        public String driver() {
            return "webhook";
        }

        @Override
        public Duration interval() {
            return Duration.ofSeconds(10);
        }
    }

    record Pipeline(String name, Duration catchUp) implements Workload {
        static final int PARALLELISM_MAX = 128;

        static Pipeline read(Fields fields) {
            return new Pipeline(
                    fields.required("name", Kinds.NAME, "A streaming pipeline."),
                    fields.value("catch-up", Kinds.PERIOD, "5m", "The time in which it should process its lag."));
        }

        @Override
        public String driver() {
            return "pipeline";
        }

        @Override
        public Duration interval() {
            return Duration.ofSeconds(2);
        }
    }
}
