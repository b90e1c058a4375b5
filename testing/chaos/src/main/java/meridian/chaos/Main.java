package meridian.chaos;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.chaos.fault.Fault;
import meridian.chaos.fault.FaultMenu;
import meridian.chaos.fault.Faults;
import meridian.chaos.host.Mechanism;
import meridian.chaos.host.Mechanisms;
import meridian.chaos.load.WorkloadKind;
import meridian.testkit.RunLog;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The entry point of {@code ./meridian chaos}. */
@Command(
        name = "meridian chaos",
        description = "Injects faults into a local test cluster under load, and checks the clients' histories.",
        footer = {
            "",
            "Faults come one at a time, except in the kind overlap; a seed decides which and when. Node and client",
            "timing is not controlled, so a seed replays a run only as far as processes allow. Faults that this machine cannot inject",
            "are skipped and listed in the first lines; if the variable CI is set, that is a failure.",
            "",
            "Examples:",
            "  meridian chaos                        five minutes of the store's workloads",
            "  meridian chaos --minutes 60           an hour",
            "  meridian chaos --all --minutes 60     an hour of all workloads and all faults",
            "  meridian chaos --seed 42              the faults of seed 42 again",
            "  meridian chaos --faults kill,oneway --workload kv,lock",
            "                                        some faults, some clients",
            "  meridian chaos --faults damage,overlap   damaged disks, and several faults at once",
            "  meridian chaos --workload log         Kafka producers and consumers",
            "  meridian chaos list                   the available faults and workloads",
            "  meridian chaos failover               failover time after the leader is killed",
            "  meridian chaos attacks                attacks without a login, beside ordinary clients"
        })
public final class Main implements Callable<Integer> {
    private static final List<Integer> SIZES = List.of(3, 5, 6);

    @Option(names = "--seed", paramLabel = "N", description = "The seed for the faults (default: a fresh one).")
    private @Nullable Long seed;

    @Option(
            names = "--minutes",
            paramLabel = "M",
            defaultValue = "5",
            description = "No new round starts after this time (default: ${DEFAULT-VALUE}).")
    private int minutes;

    @Option(
            names = "--nodes",
            paramLabel = "COUNT",
            defaultValue = "3",
            description = "3, 5 or 6, in three regions (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--workload",
            paramLabel = "NAME",
            split = ",",
            description = "The workloads, which run concurrently (default: kv, txn, lock, watch and lease).")
    private List<String> workloads = List.of();

    @Option(
            names = "--faults",
            paramLabel = "NAME",
            split = ",",
            description = "Fault kinds or single faults (default: all that are possible here).")
    private List<String> faults = List.of();

    @Option(
            names = "--report",
            paramLabel = "FOLDER",
            description = "Report folder (default: below testing/chaos/target/reports).")
    private @Nullable Path report;

    @Option(
            names = "--all",
            description =
                    "All workloads but the canaries and those of applications, in four phases at a lower request rate, and every fault at least once. --workload and --faults narrow it.")
    private boolean all;

    @Option(
            names = "--upgrade-from",
            paramLabel = "FOLDER",
            description =
                    "The built sources of an older version. The nodes begin with it, and the fault overlap-upgrade upgrades them.")
    private @Nullable Path upgradeFrom;

    @Option(names = "--record", description = "Add the result to docs/reliability.md.")
    private boolean record;

    private Main() {}

    public static void main(String... arguments) {
        System.exit(execute(
                new PrintWriter(System.out, true, StandardCharsets.UTF_8),
                new PrintWriter(System.err, true, StandardCharsets.UTF_8),
                arguments));
    }

    static int execute(PrintWriter out, PrintWriter errors, String... arguments) {
        CommandLine command = new CommandLine(new Main());
        command.addSubcommand(new FailoverBench());
        command.addSubcommand(new AttacksCommand());
        command.addSubcommand(new ListCommand(out));
        explainItself(command);
        command.getSubcommands().values().forEach(Main::explainItself);
        return command.setOut(out)
                .setErr(errors)
                .setExecutionExceptionHandler((failure, failed, _) -> {
                    failed.getErr().println(failure.getMessage());
                    return CommandLine.ExitCode.SOFTWARE;
                })
                .execute(arguments);
    }

    private static void explainItself(CommandLine command) {
        command.getCommandSpec()
                .addOption(CommandLine.Model.OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("Show this help.")
                        .build());
    }

    @Override
    public Integer call() {
        if (!SIZES.contains(nodes)) {
            throw new ChaosFailure("--nodes " + nodes + ": choose 3, 5 or 6");
        }
        long chosen = Optional.ofNullable(seed).orElseGet(Experiment::requestedSeed);
        List<WorkloadKind> named = workloads.stream().map(WorkloadKind::parse).toList();
        FaultMenu menu = menu();
        List<Phase> phases = phases(named, menu.chosen());
        Profile profile = profile(named);
        Set<Mechanism> needs = new HashSet<>(menu.needs());
        if (profile.secure()) {
            needs.add(Mechanism.PACKETS); // It gives each node a host, and with that certificates.
        }
        String settings = NodeFile.SMALL
                + Phase.workloadsOf(phases).stream()
                        .map(kind -> kind.settingsIfNamed(Site.harnessAddress(needs)))
                        .collect(Collectors.joining());
        Experiment experiment = new Experiment(
                "chaos",
                chosen,
                nodes,
                settings,
                needs,
                replay(chosen),
                profile,
                Optional.ofNullable(upgradeFrom).map(Product::builtIn));
        ChaosRun run = new ChaosRun(experiment, phases, menu, reportFolder(chosen), System.out::println);
        try {
            run.run();
        } finally {
            if (record) {
                writeDown(run, menu, chosen);
            }
        }
        return CommandLine.ExitCode.OK;
    }

    private Profile profile(List<WorkloadKind> named) {
        if (Collections.disjoint(named, WorkloadKind.ofApplications())) {
            return all ? Profile.ALL : Profile.USUAL;
        }
        if (!WorkloadKind.ofApplications().containsAll(named) || nodes != 3) {
            throw new ChaosFailure(
                    "The workloads releases, jobs, telemetry and pipeline run on three nodes, and without others.");
        }
        return Profile.APPLICATIONS;
    }

    private List<Phase> phases(List<WorkloadKind> named, List<Fault> chosen) {
        Duration length = Duration.ofMinutes(minutes);
        if (all && named.isEmpty()) {
            return Phase.ofAllWorkloads(chosen, length);
        }
        List<WorkloadKind> kinds = named.isEmpty() ? WorkloadKind.usual() : named;
        return List.of(
                all ? Phase.inPasses(kinds, chosen, length, chosen) : new Phase(kinds, Schedule.drawn(chosen, length)));
    }

    private FaultMenu menu() {
        Mechanisms machine = Product.installed().probe();
        FaultMenu menu = faults.isEmpty()
                ? FaultMenu.possible(all ? Faults.all() : Faults.usual(), machine)
                : FaultMenu.of(faults, Faults.nameable(), machine);
        if (!menu.leftOut().isEmpty() && (all || System.getenv("CI") != null)) {
            throw new ChaosFailure(
                    "In CI and with --all nothing is left out, but " + String.join("; ", menu.leftOut()));
        }
        return menu;
    }

    private Path reportFolder(long chosen) {
        if (report == null) {
            return ChaosRun.defaultReport("chaos", chosen);
        }
        if (Folders.isInUse(report)) {
            throw new ChaosFailure("--report " + report + " is not empty; name an empty folder");
        }
        return report;
    }

    private String replay(long chosen) {
        List<String> words = new ArrayList<>(List.of("./meridian chaos --seed " + chosen));
        if (all) {
            words.add("--all");
        }
        words.add("--minutes " + minutes);
        words.add("--nodes " + nodes);
        if (!workloads.isEmpty()) {
            words.add("--workload " + String.join(",", workloads));
        }
        if (!faults.isEmpty()) {
            words.add("--faults " + String.join(",", faults));
        }
        if (upgradeFrom != null) {
            words.add("--upgrade-from " + upgradeFrom);
        }
        return String.join(" ", words);
    }

    private void writeDown(ChaosRun run, FaultMenu menu, long chosen) {
        String leftOut = menu.leftOut().isEmpty() ? "" : "; left out: " + String.join("; ", menu.leftOut());
        String what = "`%s`: %s%s".formatted(replay(chosen), run.summary().totals(), leftOut);
        Path page = RunLog.of(Product.installed().home())
                .add(what, minutes, run.summary().violations());
        System.out.println("Recorded in " + page);
    }
}
