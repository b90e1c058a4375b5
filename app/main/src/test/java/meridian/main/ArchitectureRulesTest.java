package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.util.stream.Stream;
import meridian.base.canary.ReachesUp;
import meridian.cli.canary.Serves;
import meridian.store.StartsThread;
import meridian.store.canary.Applier;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** All modules follow the architecture rules, and each rule detects a violation. */
class ArchitectureRulesTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            // Generated code is exempt.
            .withImportOption(location -> !location.contains("/meridian/protocol/"))
            // Test support code.
            .withImportOption(location -> !location.contains("testkit"))
            .withImportOption(location -> !location.contains("/meridian/testcluster/"))
            .withImportOption(location -> !location.contains("/meridian/terminal/"))
            .importPackages("meridian");

    static Stream<Arguments> rules() {
        return Stream.of(
                rule("dependencies point down", ArchitectureRules.DEPENDENCIES_POINT_DOWN, ReachesUp.class),
                rule("only raft knows Ratis", ArchitectureRules.ONLY_RAFT_KNOWS_RATIS, RuleViolations.KnowsRatis.class),
                rule(
                        "only the store knows RocksDB",
                        ArchitectureRules.ONLY_STORE_KNOWS_ROCKSDB,
                        RuleViolations.KnowsRocks.class),
                rule(
                        "only one module hashes passwords",
                        ArchitectureRules.ONLY_ONE_MODULE_HASHES_PASSWORDS,
                        RuleViolations.HashesPasswords.class),
                rule(
                        "only the log knows Kafka",
                        ArchitectureRules.ONLY_LOG_KNOWS_KAFKA,
                        RuleViolations.KnowsEngines.class),
                rule(
                        "only the cache knows Lua",
                        ArchitectureRules.ONLY_CACHE_KNOWS_LUA,
                        RuleViolations.KnowsEngines.class),
                rule(
                        "only one module knows OpenTelemetry",
                        ArchitectureRules.ONLY_ONE_MODULE_KNOWS_OPENTELEMETRY,
                        RuleViolations.KnowsEngines.class),
                rule(
                        "only services know their protocol",
                        ArchitectureRules.ONLY_SERVICES_KNOW_THEIR_PROTOCOL,
                        ReachesUp.class),
                rule("clients are no servers", ArchitectureRules.CLIENTS_ARE_NO_SERVERS, Serves.class),
                rule(
                        "only the node chooses logging",
                        ArchitectureRules.ONLY_THE_NODE_CHOOSES_LOGGING,
                        RuleViolations.ChoosesLogging.class),
                rule(
                        "only one module chooses metrics",
                        ArchitectureRules.ONLY_ONE_MODULE_CHOOSES_METRICS,
                        RuleViolations.ChoosesMetrics.class),
                rule(
                        "only time calls the kernel",
                        ArchitectureRules.ONLY_TIME_AND_THE_SANDBOX_CALL_THE_KERNEL,
                        RuleViolations.CallsTheKernel.class),
                rule(
                        "only one class reads the clock",
                        ArchitectureRules.ONLY_ONE_CLASS_READS_THE_CLOCK,
                        RuleViolations.ReadsTheClock.class),
                rule(
                        "only one class asks for randomness",
                        ArchitectureRules.ONLY_ONE_CLASS_ASKS_FOR_RANDOMNESS,
                        RuleViolations.ThrowsDice.class),
                rule(
                        "the disk is reached through its port",
                        ArchitectureRules.THE_DISK_IS_REACHED_THROUGH_ITS_PORT,
                        RuleViolations.WritesFiles.class),
                rule("state machines compute", ArchitectureRules.STATE_MACHINES_COMPUTE, Applier.class),
                rule("work starts through Tasks", ArchitectureRules.WORK_STARTS_THROUGH_TASKS, StartsThread.class),
                rule(
                        "handlers report their exceptions",
                        ArchitectureRules.HANDLERS_REPORT_THEIR_EXCEPTIONS,
                        StartsThread.class),
                rule(
                        "only patches use internals",
                        ArchitectureRules.ONLY_PATCHES_USE_INTERNALS,
                        RuleViolations.Patches.class),
                rule(
                        "only its host knows the local runtime",
                        ArchitectureRules.ONLY_ITS_HOST_KNOWS_THE_LOCAL_RUNTIME,
                        RuleViolations.KnowsLocalRuntime.class),
                rule(
                        "resource types are declared",
                        ArchitectureRules.RESOURCE_TYPES_ARE_DECLARED,
                        RuleViolations.MakesIds.class),
                rule(
                        "resource ids are not concatenated",
                        ArchitectureRules.RESOURCE_IDS_ARE_NOT_CONCATENATED,
                        RuleViolations.MakesIds.class),
                rule("no sleep", ArchitectureRules.NO_SLEEP, RuleViolations.Sleeps.class),
                rule("no static state", ArchitectureRules.NO_STATIC_STATE, RuleViolations.Remembers.class),
                rule("no reflection", ArchitectureRules.NO_REFLECTION, RuleViolations.Reflects.class),
                rule("null is marked everywhere", ArchitectureRules.NULL_IS_MARKED_EVERYWHERE, ReachesUp.class));
    }

    private static Arguments rule(String name, ArchRule rule, Class<?> violator) {
        return Arguments.of(Named.of(name, rule), violator);
    }

    @Test
    void all_modules_are_checked() {
        assertThat(CLASSES.contain(meridian.base.Machine.class)).isTrue();
        for (String module :
                new String[] {"base", "time", "net", "raft", "store", "coordination", "etcd", "node", "cli", "client"
                }) {
            assertThat(CLASSES.containPackage("meridian." + module)).as(module).isTrue();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rules")
    void every_module_follows_the_rule(ArchRule rule, Class<?> violator) {
        rule.check(CLASSES);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rules")
    void the_rule_detects_a_violation(ArchRule rule, Class<?> violator) {
        JavaClasses violating = new ClassFileImporter().importClasses(violator);

        assertThat(rule.evaluate(violating).hasViolation()).isTrue();
    }
}
