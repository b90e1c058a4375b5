package meridian.bench;

import java.nio.file.Path;
import meridian.bench.etcd.EtcdCommand;
import meridian.bench.process.Folders;
import meridian.bench.report.Ratio;
import meridian.bench.report.RatioChart;
import picocli.CommandLine.Command;

/** {@code bench chart}. */
@Command(name = "chart", description = "Draws the charts in docs/benchmarks from the recorded results.")
final class ChartCommand implements Runnable {
    @Override
    public void run() {
        draw(EtcdCommand.home());
    }

    static void draw(Path home) {
        Path folder = home.resolve("docs/benchmarks");
        RatioChart.files(Ratio.recorded(folder.resolve("data")))
                .forEach((name, svg) -> Folders.write(folder.resolve(name), svg));
    }
}
