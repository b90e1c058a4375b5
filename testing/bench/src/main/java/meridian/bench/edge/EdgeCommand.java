package meridian.bench.edge;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import meridian.base.Machine;
import meridian.base.Ticker;
import meridian.bench.BenchFailure;
import meridian.bench.Benchmark;
import meridian.bench.Peer;
import meridian.bench.Progress;
import meridian.bench.RunOptions;
import meridian.bench.Suite;
import meridian.bench.SystemUnderTest;
import meridian.bench.etcd.EtcdCommand;
import meridian.bench.process.Cleanup;
import meridian.bench.process.Cores;
import meridian.bench.process.Folders;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench edge}: Meridian's gateway next to nginx, HAProxy and Spring Cloud Gateway. */
@Command(name = "edge", description = "Runs gateways in turn, each on a core of its own, in front of the same origin.")
public final class EdgeCommand implements Callable<Integer> {
    @Mixin
    private RunOptions options = new RunOptions();

    @Option(
            names = "--rate",
            defaultValue = "2500",
            description = "small requests per second where the rate is fixed (default: ${DEFAULT-VALUE})")
    private int rate;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        if (rate < 100) {
            throw new BenchFailure(
                    "--rate is " + rate + " and must be at least 100, or too little happens to measure.");
        }
        Nginx nginx = Nginx.installed();
        Cores.leaveOneToTheServer();
        try (Cleanup cleanup = Cleanup.atExit()) {
            Path notes = Folders.createTemporary(options.work());
            cleanup.later(() -> Folders.delete(notes));
            run(nginx, Certificate.create(notes), H2load.Tool.installed(notes, cleanup, Machine.clock()));
        }
        return 0;
    }

    private void run(Nginx nginx, Certificate certificate, H2load.Tool tool) {
        Ticker ticker = Machine.ticker();
        Path home = EtcdCommand.home();
        Suite all = new EdgeSuite(rate, List.of(ListenerKind.values()), tool, ticker);
        Suite plain = new EdgeSuite(rate, List.of(ListenerKind.PLAIN), tool, ticker);
        Function<Gateway, SystemUnderTest> system = gateway -> new GatewaySystem(gateway, nginx, certificate);
        List<Peer> peers = List.of(
                new Peer(NginxGateway.NAME, () -> system.apply(new NginxGateway(nginx)), all),
                new Peer(HaproxyGateway.NAME, () -> system.apply(HaproxyGateway.installed()), all),
                new Peer(SpringGateway.NAME, () -> system.apply(new SpringGateway(home)), plain));
        new Benchmark(
                        "edge",
                        peers,
                        options,
                        work -> system.apply(new MeridianGateway(home, work)),
                        home,
                        Machine.clock(),
                        ticker)
                .run(
                        all,
                        new Progress(spec.commandLine().getErr()),
                        spec.commandLine().getOut());
    }
}
