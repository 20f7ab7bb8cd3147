"""Runs in a member. Patroni's client holds a lock of its own, and gets one answer of a stalled etcd."""

import json
import sys

from patroni.dcs import get_dcs
from urllib3 import HTTPResponse

sys.path.append("/opt/member")
import run_patroni

run_patroni.outlast_stalls_of_etcd()
hosts = [f"etcd-{slot}:2379" for slot in "123"]
times = {"ttl": 20, "loop_wait": 2, "retry_timeout": 9}
dcs = get_dcs({"scope": "trial", "name": "a", "etcd3": {"hosts": hosts}, **times})
assert dcs.attempt_to_acquire_leader()
cluster = dcs.get_cluster()

error = {"grpc_code": 2, "http_code": 500, "message": "lease http timeout"}
answers = [HTTPResponse(json.dumps({"error": error}).encode(), status=500)]
urlopen = dcs._client.http.urlopen


def stall_once(method, url, **options):
    is_stalled = answers and url.endswith("/lease/keepalive")
    return answers.pop() if is_stalled else urlopen(method, url, **options)


dcs._client.http.urlopen = stall_once
print("kept" if dcs.update_leader(cluster, None) and not answers else "lost")
