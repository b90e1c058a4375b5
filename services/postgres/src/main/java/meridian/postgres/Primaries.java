package meridian.postgres;

import java.util.Optional;
import meridian.cluster.Cluster;
import meridian.component.DatabasePrimaries;
import meridian.postgres.catalog.Catalog;

/** Tells other components where the catalog has the primaries. */
record Primaries(Catalog catalog, Cluster cluster) implements DatabasePrimaries {
    @Override
    public Optional<String> regionOf(String database) {
        return catalog.find(database)
                .map(found -> found.topology().lastPrimary())
                .flatMap(primary -> cluster.members().stream()
                        .filter(member -> member.node().name().equals(primary.node()))
                        .map(member -> member.site().region())
                        .findFirst());
    }

    @Override
    public Runnable watch(Runnable listener) {
        return catalog.watch(listener);
    }
}
