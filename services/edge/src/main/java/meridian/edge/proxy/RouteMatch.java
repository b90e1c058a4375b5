package meridian.edge.proxy;

import meridian.edge.guard.Guard;
import meridian.edge.route.Route;

/** A route and its guard. */
public record RouteMatch(Route route, Guard guard) {}
