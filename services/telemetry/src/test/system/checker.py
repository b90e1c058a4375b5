"""Compares the requests that were sent with the records that are stored."""


def violations(outcomes, stored, size):
    """`outcomes` has each request's status, or None without a response. `stored` has its number of records, of which it had `size`."""
    found = [] if 200 in outcomes.values() else ["nothing was acknowledged"]
    for request in sorted(outcomes.keys() | stored.keys()):
        status = outcomes.get(request, "not sent")
        allowed = {200: [size], None: [0, size], 503: [0, size]}.get(status, [0])
        if stored.get(request, 0) not in allowed:
            found.append(f"request {request} ({status}) has {stored.get(request, 0)} records")
    return found
