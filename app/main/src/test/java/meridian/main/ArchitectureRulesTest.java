package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.util.stream.Stream;
import meridian.base.canary.ReachesUp;
import meridian.cli.canary.Serves;
import meridian.store.canary.Applier;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** All modules follow the architecture rules, and each rule detects a violation. */
class ArchitectureRulesTest {
    private static final JavaClasses ROOMS = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            // Generated code is exempt.
            .withImportOption(location -> !location.contains("/meridian/protocol/"))
            // Test support code.
            .withImportOption(location -> !location.contains("testkit"))
            .withImportOption(location -> !location.contains("/meridian/testcluster/"))
            .withImportOption(location -> !location.contains("/meridian/terminal/"))
            .importPackages("meridian");

    static Stream<Arguments> laws() {
        return Stream.of(
                law("floors point down", ArchitectureRules.FLOORS_POINT_DOWN, ReachesUp.class),
                law("only raft knows Ratis", ArchitectureRules.ONLY_RAFT_KNOWS_RATIS, RuleViolations.KnowsRatis.class),
                law(
                        "only the store knows RocksDB",
                        ArchitectureRules.ONLY_STORE_KNOWS_ROCKSDB,
                        RuleViolations.KnowsRocks.class),
                law(
                        "only one room hashes passwords",
                        ArchitectureRules.ONLY_ONE_ROOM_HASHES_PASSWORDS,
                        RuleViolations.HashesPasswords.class),
                law(
                        "only the log knows Kafka",
                        ArchitectureRules.ONLY_LOG_KNOWS_KAFKA,
                        RuleViolations.KnowsEngines.class),
                law(
                        "only the cache knows Lua",
                        ArchitectureRules.ONLY_CACHE_KNOWS_LUA,
                        RuleViolations.KnowsEngines.class),
                law(
                        "only one room knows OpenTelemetry",
                        ArchitectureRules.ONLY_ONE_ROOM_KNOWS_OPENTELEMETRY,
                        RuleViolations.KnowsEngines.class),
                law(
                        "only faces know their protocol",
                        ArchitectureRules.ONLY_FACES_KNOW_THEIR_PROTOCOL,
                        ReachesUp.class),
                law("clients are no servers", ArchitectureRules.CLIENTS_ARE_NO_SERVERS, Serves.class),
                law(
                        "only the node chooses logging",
                        ArchitectureRules.ONLY_THE_NODE_CHOOSES_LOGGING,
                        RuleViolations.ChoosesLogging.class),
                law(
                        "only one room chooses metrics",
                        ArchitectureRules.ONLY_ONE_ROOM_CHOOSES_METRICS,
                        RuleViolations.ChoosesMetrics.class),
                law(
                        "only time calls the kernel",
                        ArchitectureRules.ONLY_TIME_CALLS_THE_KERNEL,
                        RuleViolations.CallsTheKernel.class),
                law(
                        "only one class reads the clock",
                        ArchitectureRules.ONLY_ONE_CLASS_READS_THE_CLOCK,
                        RuleViolations.ReadsTheClock.class),
                law(
                        "only one class asks for randomness",
                        ArchitectureRules.ONLY_ONE_CLASS_ASKS_FOR_RANDOMNESS,
                        RuleViolations.ThrowsDice.class),
                law(
                        "the disk is reached through its port",
                        ArchitectureRules.THE_DISK_IS_REACHED_THROUGH_ITS_PORT,
                        RuleViolations.WritesFiles.class),
                law("state machines compute", ArchitectureRules.STATE_MACHINES_COMPUTE, Applier.class),
                law("nobody sleeps", ArchitectureRules.NOBODY_SLEEPS, RuleViolations.Sleeps.class),
                law("no static state", ArchitectureRules.NO_STATIC_STATE, RuleViolations.Remembers.class),
                law("no reflection", ArchitectureRules.NO_REFLECTION, RuleViolations.Reflects.class),
                law("null is marked everywhere", ArchitectureRules.NULL_IS_MARKED_EVERYWHERE, ReachesUp.class));
    }

    private static Arguments law(String name, ArchRule law, Class<?> breaker) {
        return Arguments.of(Named.of(name, law), breaker);
    }

    @Test
    void all_modules_are_checked() {
        assertThat(ROOMS.contain(meridian.base.Machine.class)).isTrue();
        for (String capacity :
                new String[] {"base", "time", "net", "raft", "store", "coordination", "etcd", "node", "cli", "client"
                }) {
            assertThat(ROOMS.containPackage("meridian." + capacity))
                    .as(capacity)
                    .isTrue();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("laws")
    void every_module_follows_the_rule(ArchRule law, Class<?> breaker) {
        law.check(ROOMS);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("laws")
    void the_rule_detects_a_violation(ArchRule law, Class<?> breaker) {
        JavaClasses guilty = new ClassFileImporter().importClasses(breaker);

        assertThat(law.evaluate(guilty).hasViolation()).isTrue();
    }
}
