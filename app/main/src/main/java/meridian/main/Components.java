package meridian.main;

import java.util.List;
import meridian.autoscale.AutoscaleComponent;
import meridian.backup.BackupComponent;
import meridian.cache.CacheComponent;
import meridian.component.Component;
import meridian.console.ConsoleComponent;
import meridian.coordination.CoordinationComponent;
import meridian.deploy.DeployComponent;
import meridian.edge.GatewayComponent;
import meridian.etcd.EtcdComponent;
import meridian.files.FilesComponent;
import meridian.flow.FlowComponent;
import meridian.kafka.KafkaComponent;
import meridian.messaging.MessagingComponent;
import meridian.postgres.PostgresComponent;
import meridian.query.QueryComponent;
import meridian.registry.RegistryComponent;
import meridian.spaces.SpacesComponent;
import meridian.sso.SsoComponent;
import meridian.telemetry.TelemetryComponent;
import meridian.time.TimeComponent;
import meridian.zookeeper.ZooKeeperComponent;

/** Lists all components, in the order in which a node starts them. It stops them in the reverse order. */
public final class Components {
    public static final List<Component<?>> ALL = List.of(
            new TimeComponent(),
            new CoordinationComponent(),
            new TracingComponent(),
            new SpacesComponent(),
            new EtcdComponent(),
            new SsoComponent(),
            new KafkaComponent(),
            new CacheComponent(),
            new FilesComponent(),
            new RegistryComponent(),
            new FlowComponent(),
            new QueryComponent(),
            new MessagingComponent(),
            new PostgresComponent(),
            new ZooKeeperComponent(),
            new TelemetryComponent(),
            new GatewayComponent(),
            new AutoscaleComponent(),
            new DeployComponent(),
            new BackupComponent(),
            new ConsoleComponent());

    private Components() {}
}
