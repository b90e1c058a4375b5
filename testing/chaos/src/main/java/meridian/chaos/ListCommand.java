package meridian.chaos;

import java.io.PrintWriter;
import java.util.Arrays;
import java.util.concurrent.Callable;
import meridian.chaos.fault.Fault;
import meridian.chaos.fault.Faults;
import meridian.chaos.host.Mechanisms;
import meridian.chaos.load.WorkloadKind;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Lists the available faults and workloads. */
@Command(name = "list", description = "Lists the faults and the workloads, and which of them this machine cannot run.")
final class ListCommand implements Callable<Integer> {
    private static final String LINE = "  %-18s %-18s %6s  %s%n";

    private final PrintWriter out;

    ListCommand(PrintWriter out) {
        this.out = out;
    }

    @Override
    public Integer call() {
        Mechanisms machine = Product.installed().probe();
        out.printf(LINE, "KIND", "FAULT", "WEIGHT", "MEANING");
        for (Fault fault : Faults.nameable()) {
            String meaning = machine.missing(fault.needs())
                    .map(why -> fault.meaning() + " (not here: " + why + ")")
                    .orElse(fault.meaning());
            out.printf(LINE, fault.kind(), fault.name(), fault.weight(), meaning);
        }
        out.printf("%n  %-18s %s%n", "WORKLOAD", "MEANING");
        Arrays.stream(WorkloadKind.values()).forEach(kind -> out.printf("  %-18s %s%n", kind.word(), kind.meaning()));
        out.flush();
        return CommandLine.ExitCode.OK;
    }
}
