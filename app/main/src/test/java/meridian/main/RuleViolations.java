package meridian.main;

import ch.qos.logback.classic.LoggerContext;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.opentelemetry.api.trace.SpanKind;
import java.lang.foreign.Linker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.run.local.LocalRuntime;
import meridian.server.PatchedLibrary;
import org.apache.kafka.common.TopicPartition;
import org.apache.ratis.protocol.RaftPeerId;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.luaj.vm2.LuaValue;
import org.rocksdb.Options;

/** Canaries: each violates an architecture rule, to prove that the rule can detect violations. */
final class RuleViolations {
    private RuleViolations() {}

    static final class KnowsRatis {
        RaftPeerId peer() {
            return RaftPeerId.valueOf("n1");
        }
    }

    static final class KnowsLocalRuntime {
        void close(LocalRuntime runtime) {
            runtime.close();
        }
    }

    static final class KnowsRocks {
        Options options() {
            return new Options();
        }
    }

    static final class HashesPasswords {
        SHA256Digest digest() {
            return new SHA256Digest();
        }
    }

    static final class ChoosesLogging {
        LoggerContext context() {
            return new LoggerContext();
        }
    }

    static final class ChoosesMetrics {
        PrometheusMeterRegistry registry() {
            return new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        }
    }

    static final class CallsTheKernel {
        Linker linker() {
            return Linker.nativeLinker();
        }
    }

    static final class ReadsTheClock {
        long now() {
            return System.nanoTime();
        }
    }

    static final class ThrowsDice {
        int dice() {
            return new Random().nextInt();
        }
    }

    static final class WritesFiles {
        boolean poll() {
            return Files.exists(Path.of("/"));
        }
    }

    static final class Sleeps {
        void rest() throws InterruptedException {
            Thread.sleep(0);
        }
    }

    static final class Remembers {
        static int count = 0;

        private Remembers() {}
    }

    static final class Reflects {
        Class<?> find() throws ClassNotFoundException {
            return Class.forName("java.lang.String");
        }
    }

    static final class Patches {
        Object field() {
            return PatchedLibrary.field(RaftPeerId.class, "id");
        }
    }

    record KnowsEngines(TopicPartition kafka, LuaValue lua, SpanKind openTelemetry) {}

    static final class MakesIds {
        boolean isSame(String name) {
            return new ResourceType("topic").id(name).equals(ResourceId.parse("topic/" + name));
        }
    }
}
