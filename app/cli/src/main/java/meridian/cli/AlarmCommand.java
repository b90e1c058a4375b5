package meridian.cli;

import io.etcd.jetcd.api.AlarmRequest;
import java.util.concurrent.Callable;
import meridian.command.ClusterCommand;
import meridian.command.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        description = "Shows alarms, such as an exceeded quota, or clears them.",
        footer = {"", "Examples:", "  meridian alarm", "  meridian alarm --clear"})
final class AlarmCommand extends ClusterCommand implements Callable<Integer> {
    @Option(names = "--clear", description = "Clear all alarms.")
    private boolean clear;

    @Override
    public Integer call() {
        AlarmRequest.AlarmAction action = clear ? AlarmRequest.AlarmAction.DEACTIVATE : AlarmRequest.AlarmAction.GET;
        return remote.with(session -> {
            session.maintenance()
                    .alarm(AlarmRequest.newBuilder().setAction(action).build())
                    .getAlarmsList()
                    .forEach(alarm -> screen.print((clear ? "cleared " : "") + alarm.getAlarm() + " on member "
                            + Long.toHexString(alarm.getMemberID())));
            return ExitCode.OK;
        });
    }
}
