package meridian.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import meridian.base.Machine;
import meridian.chaos.Experiment.Setting;
import meridian.chaos.attack.Attack;
import meridian.chaos.base.ChaosFailure;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs attacks on a cluster with access control, and reports their effect on ordinary clients. */
@Command(
        name = "attacks",
        description =
                "Attacks all ports of a cluster, unauthenticated, as a user without permissions, as users with small grants of every kind and with a deploy token, while ordinary clients must be served throughout.")
final class AttacksCommand implements Callable<Integer> {
    /** The longest allowed outage for an ordinary client. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(2);

    private static final int NODES = 3;

    @Option(
            names = "--minutes",
            paramLabel = "M",
            defaultValue = "5",
            description = "No new round of attacks starts after this time (default: ${DEFAULT-VALUE}).")
    private int minutes;

    @Option(names = "--attacks", paramLabel = "NAME", split = ",", description = "The attacks to run (default: all).")
    private List<String> attacks = List.of();

    @Override
    public Integer call() {
        List<Attack> chosen = attacks.isEmpty()
                ? List.of(Attack.values())
                : attacks.stream().map(AttacksCommand::parse).toList();
        long seed = Experiment.requestedSeed();
        new Experiment("attacks", seed, NODES, AttackRun.SETTINGS, Set.of(), "./meridian chaos attacks")
                .run(setting -> repeat(setting, chosen));
        return CommandLine.ExitCode.OK;
    }

    private void repeat(Setting setting, List<Attack> chosen) {
        long begin = Machine.ticker().nanos();
        List<String> problems = new ArrayList<>();
        try (AttackRun siege = AttackRun.begin(setting.cluster())) {
            do {
                for (Attack attack : chosen) {
                    problems.addAll(siege.endure(attack, WAIT_MAX, System.out::println));
                }
            } while (Machine.ticker().since(begin).toMinutes() < minutes);
        }
        if (!problems.isEmpty()) {
            throw new ChaosFailure(String.join("\n", problems));
        }
    }

    private static Attack parse(String word) {
        return Arrays.stream(Attack.values())
                .filter(attack -> attack.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new ChaosFailure("There is no attack '" + word + "': choose from "
                        + Arrays.stream(Attack.values()).map(Attack::word).toList()));
    }
}
