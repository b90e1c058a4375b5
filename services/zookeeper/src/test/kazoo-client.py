"""kazoo's recipes, with the variables of `meridian env`, for a user who has /shop."""
import os
import queue

import pytest
from kazoo.client import KazooClient
from kazoo.exceptions import NoAuthError

zk = KazooClient(os.environ["ZK_HOST"], timeout=40, use_ssl=True, ca=os.environ["ETCDCTL_CACERT"], auth_data=[("digest", os.environ["ZK_DIGEST"])])
zk.start(60)
zk.ensure_path("/shop/members")
members = queue.Queue()
zk.ChildrenWatch("/shop/members", members.put)
with zk.transaction() as transaction:
    transaction.create("/shop/members/a", ephemeral=True)
assert [members.get(timeout=30), members.get(timeout=30)] == [[], ["a"]]
with zk.Lock("/shop/lock"):
    assert not zk.Lock("/shop/lock").acquire(blocking=False)
assert (zk.Counter("/shop/count") + 2).value == 2
with pytest.raises(NoAuthError):
    zk.create("/other")
zk.stop()
