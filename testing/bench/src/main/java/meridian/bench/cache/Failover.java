package meridian.bench.cache;

import java.util.List;
import java.util.Optional;
import meridian.base.Address;
import meridian.bench.Drill;
import meridian.bench.FirstWrite;
import meridian.bench.RunningSystem;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;

/** Kills the cache's primary, and waits until another node returns a value that was written before. */
record Failover(RedisProtocol redis) implements Drill {
    @Override
    public Measure measure() {
        return new Measure("failover", Measure.Quantity.SECONDS, new Goal.ValueAtMost(2));
    }

    @Override
    public double run(RunningSystem running, Address leader) {
        List<Address> endpoints = running.endpoints();
        int owner = endpoints.indexOf(leader);
        Address other = redis.cache(endpoints.get((owner + 1) % endpoints.size()));
        long begin = redis.ticker().nanos();
        ProcessHandle.of(running.processIds().get(owner)).ifPresent(ProcessHandle::destroyForcibly);
        FirstWrite.await(running, other, () -> read(other), redis.ticker());
        return redis.ticker().since(begin).toNanos() / 1e9;
    }

    private static Optional<String> read(Address cache) {
        return RedisProtocol.attempt(cache, Request.GET.encode(0, 0), "$" + Request.VALUE_BYTES);
    }
}
