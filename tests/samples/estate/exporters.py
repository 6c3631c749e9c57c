"""Prints OpenMetrics for `promtool tsdb create-blocks-from openmetrics`. Each case has its own `cluster`.

Scan with the filter cluster="CASE", the window 01:00 to 01:10 UTC on 2026-12-29 and the baseline 00:48 to 00:58.
Each fault starts at 01:00. A pair (a, b) is a value before and after that.
"""
import random
ONSET, STEP = 1798506000, 30
TIMES = range(ONSET - 1800, ONSET + 1200, STEP)
random.seed(1)
out, seen = {}, set()

def pick(value, at):
    return value(at - ONSET) if callable(value) else value[at >= ONSET] if isinstance(value, tuple) else value

def emit(name, labels, points):
    text = ",".join(f'{k}="{v}"' for k, v in labels.items() if v != "")
    out.setdefault(name, []).extend(f"{name}{{{text}}} {round(v, 5)} {t}" for t, v in points if v is not None)

def count(name, labels, rate, mean=None, kind="counter", times=TIMES, whole=True):
    total, spent, counts, sums, last = 0, 0, [], [], times[0]
    for at in times:
        more = pick(rate, last) * (at - last) * random.uniform(0.97, 1.03)
        more = round(more) if whole else more
        total, spent, last = total + more, spent + more * pick(mean or 0, last), at
        if total or kind == "untyped":
            counts.append((at, total)), sums.append((at, spent))
    emit(name + ("_count" if mean else ""), labels, counts)
    if mean:
        emit(name + "_sum", labels, sums)

def gauge(name, labels, value, noise=0, times=TIMES):
    def at_(at):
        v = pick(value, at)
        return v if v is None or not noise else (round if isinstance(v, int) else float)(v * random.uniform(1 - noise, 1 + noise))
    emit(name, labels, [(at, at_(at)) for at in times])

def target(case, **labels):
    labels = dict(cluster=case, **labels)
    if (key := tuple(labels.items())) not in seen:
        seen.add(key), gauge("up", labels, 1)
    return labels

def pod(case, name):
    return target(case, namespace="shop", job=name, pod=f"{name}-7d9c6b5f4d-x2x9q", instance=f"{name}:8080")

def ramp(a, b, secs=300):
    return lambda t: type(a)(a + (b - a) * min(1, max(0, t / secs)))

def node(case):
    return target(case, job="node-exporter", instance="worker-1")

G = 2**30
# Machines
fs = dict(node("disk-full"), device="/dev/sdb", fstype="ext4", mountpoint="/data")
gauge("node_filesystem_avail_bytes", fs, ramp(40 * G, 0)), gauge("node_filesystem_size_bytes", fs, 100 * G)
gauge("node_memory_MemAvailable_bytes", node("node-memory"), ramp(9 * G, G // 10), 0.02), gauge("node_memory_MemTotal_bytes", node("node-memory"), 16 * G)
for cpu in range(4):
    for mode, rate in [("user", (0.32, 0.9)), ("system", (0.08, 0.1)), ("idle", (0.6, 0.0))]:
        count("node_cpu_seconds_total", dict(node("node-cpu"), cpu=cpu, mode=mode), rate, whole=False)
count("node_disk_io_time_seconds_total", dict(node("disk-busy"), device="sdb"), (0.15, 0.97), whole=False)
gauge("node_nf_conntrack_entries", node("conntrack"), (20000, 262144)), gauge("node_nf_conntrack_entries_limit", node("conntrack"), 262144)
pvc = dict(target("pvc-full", job="kubelet", service="kubelet", instance="10.0.0.1:10250", node="worker-1"), namespace="shop", persistentvolumeclaim="data-db-0")
gauge("kubelet_volume_stats_used_bytes", pvc, ramp(60 * G, 100 * G)), gauge("kubelet_volume_stats_available_bytes", pvc, ramp(40 * G, 0)), gauge("kubelet_volume_stats_capacity_bytes", pvc, 100 * G)

# Kubernetes
def kubelet(case, **more):
    return dict(target(case, job="kubelet", instance="10.0.0.1:10250", node="worker-1", metrics_path="/metrics/cadvisor"), namespace="shop", pod="orders-7d9c6b5f4d-x2x9q", **more)
box = kubelet("throttled", container="orders", image="orders:1", id="/kubepods/a/b", name="b")
count("container_cpu_cfs_periods_total", box, 10), count("container_cpu_cfs_throttled_periods_total", box, (1.2, 9.6)), count("container_cpu_usage_seconds_total", box, (0.55, 1.0), whole=False)
for case, ids in [("no-id", False), ("no-id-control", True)]:
    for labels in [dict(container="orders", image="orders:1", **(dict(id="/kubepods/a/b", name="b") if ids else {})), dict(id="/kubepods/a") if ids else {}]:
        count("container_cpu_usage_seconds_total", kubelet(case, **labels), (0.2, 1.0), whole=False)
    count("container_cpu_usage_seconds_total", dict(kubelet(case, **(dict(id="/") if ids else {})), pod="", namespace=""), (0.22, 1.02), whole=False)
for case, prefix in [("ksm-exported", "exported_"), ("ksm-exported-control", "")]:
    own = dict(target(case, job="kube-state-metrics", namespace="monitoring", pod="kube-state-metrics-5f8d7c9b64-zq4kx", container="kube-state-metrics", instance="10.0.0.9:8080"))
    for name, rate in [("orders", (0, 1 / 30)), ("mail", 0)]:
        labels = {**own, prefix + "namespace": "shop", prefix + "pod": f"{name}-7d9c6b5f4d-x2x9q", prefix + "container": name}
        count("kube_pod_container_status_restarts_total", labels, rate, kind="untyped")
        gauge("kube_pod_container_status_ready", labels, (1, 0) if name == "orders" else 1)
ksm = dict(target("pending", job="kube-state-metrics", instance="10.0.0.9:8080"), namespace="shop")
for suffix in ["bbbbb", "ccccc", "ddddd"]:
    old, new = dict(ksm, pod=f"orders-7d9c6b5f4d-{suffix}"), dict(ksm, pod=f"orders-7d9c6b5f4d-x{suffix[1:]}")
    gauge("kube_pod_status_ready", dict(old, condition="true"), (1, None)), gauge("kube_pod_status_phase", dict(old, phase="Running"), (1, None))
    gauge("kube_pod_status_phase", dict(new, phase="Pending"), (None, 1)), gauge("kube_pod_status_unschedulable", new, (None, 1))
deployment = dict(ksm, deployment="orders")
gauge("kube_deployment_spec_replicas", deployment, 3), gauge("kube_deployment_status_replicas_available", deployment, (3, 0)), gauge("kube_deployment_status_replicas_unavailable", deployment, (0, 3))
ksm = dict(target("runner", job="kube-state-metrics", instance="10.0.0.9:8080"), namespace="data")
gauge("kube_pod_status_ready", dict(ksm, pod="orders-7d9c6b5f4d-x2x9q", condition="true"), 1)
step = dict(ksm, pod="nightly-report-extract-1834092716")
gauge("kube_pod_status_ready", dict(step, condition="true"), lambda t: None if t < -900 else int(t < 120))
gauge("kube_pod_status_phase", dict(step, phase="Succeeded"), lambda t: None if t < -900 else int(t >= 120))

# PostgreSQL: 0.13 to 0.19 have `server` only on the limit.
for case, server in [("pg-server", dict(server="localhost:5432")), ("pg-server-control", {})]:
    db = pod(case, "postgres")
    gauge("pg_up", db, 1), gauge("pg_settings_max_connections", dict(db, **server), 100)
    gauge("pg_stat_database_numbackends", dict(db, datid=5, datname="shop"), (30, 99))
db = pod("pg-many", "postgres")
gauge("pg_settings_max_connections", db, 100)
for n in range(4):
    gauge("pg_stat_database_numbackends", dict(db, datid=n, datname=f"db{n}"), (10, 25))

# Common exporters
for case in ["blackbox"]:
    probe = target(case, job="blackbox", instance="https://shop.example/")
    gauge("probe_success", probe, (1, 0)), gauge("probe_http_status_code", probe, (200, 503)), gauge("probe_duration_seconds", probe, (0.12, 0.1), 0.1)
db = pod("mysql-connections", "mysql")
gauge("mysql_up", db, 1), gauge("mysql_global_status_threads_connected", db, (40, 151)), gauge("mysql_global_variables_max_connections", db, 151)
db = pod("mysql-replica", "mysql")
gauge("mysql_up", db, 1), gauge("mysql_slave_status_slave_sql_running", db, (1, 0)), gauge("mysql_slave_status_seconds_behind_master", db, (0, None))
mq = pod("rabbitmq", "rabbitmq")
gauge("rabbitmq_alarms_memory_used_watermark", mq, (0, 1)), gauge("rabbitmq_process_resident_memory_bytes", mq, ramp(2 * G, 3 * G)), gauge("rabbitmq_resident_memory_limit_bytes", mq, 3 * G)
es = pod("elasticsearch", "elasticsearch")
for color, value in [("green", (1, 0)), ("yellow", 0), ("red", (0, 1))]:
    gauge("elasticsearch_cluster_health_status", dict(es, color=color), value)
gauge("elasticsearch_cluster_health_unassigned_shards", es, (0, 4))
dns = pod("coredns", "coredns")
count("coredns_dns_requests_total", dict(dns, type="A", zone="."), 200)
for rcode, rate in [("NOERROR", (120, 60)), ("NXDOMAIN", 79.8), ("SERVFAIL", (0.2, 60))]:
    count("coredns_dns_responses_total", dict(dns, rcode=rcode, zone="."), rate)
api = target("apiserver", job="apiserver", service="kubernetes", instance="10.0.0.2:6443")
count("apiserver_request_duration_seconds", dict(api, verb="GET", resource="pods"), 30, (0.01, 0.8))
count("apiserver_request_duration_seconds", dict(api, verb="WATCH", resource="pods"), 1, 450)
worker = pod("celery", "celery-exporter")
count("celery_task_succeeded_total", dict(worker, name="mail"), (10, 6)), count("celery_task_failed_total", dict(worker, name="mail", exception="OSError"), (0, 4))
web = pod("nginx", "nginx")
gauge("nginx_up", web, 1), count("nginx_http_requests_total", web, 50), gauge("nginx_connections_active", web, (40, 1024))
web = pod("rails", "rails")
gauge("puma_backlog", web, (0, 7)), gauge("puma_pool_capacity", web, (12, 0)), gauge("puma_max_threads", web, 16)
web = pod("dotnet", "cart")
for code, rate in [(200, (50, 30)), (500, (0, 20))]:
    count("http_request_duration_seconds", dict(web, code=code, method="GET", endpoint="/cart"), rate, 0.05), count("http_requests_received_total", dict(web, code=code, method="GET", endpoint="/cart"), rate)
lb = dict(target("cloudwatch", job="yace", instance="yace:5000"), dimension_LoadBalancer="app/shop/1", name="arn:shop")
gauge("aws_applicationelb_httpcode_target_5_xx_count_sum", lb, (2, 900)), gauge("aws_applicationelb_request_count_sum", lb, 3000, 0.03), gauge("aws_applicationelb_target_response_time_average", lb, (0.05, 0.05), 0.05)

# OpenTelemetry without suffixes
for case, total, ms, secs, size in [("no-suffix", "", "", "", ""), ("no-suffix-control", "_total", "_milliseconds", "_seconds", "_bytes")]:
    for sub, errors, slow in [("-errors", (0, 20), 40), ("-latency", 0, (40, 240))]:
        span = dict(target(case + sub, job="otelcol", instance="c:8888"), job="shop/checkout", instance="", service_name="checkout", span_kind="SPAN_KIND_SERVER", span_name="POST /pay")
        for status, rate in [("STATUS_CODE_UNSET", (50, 30) if errors else 50), ("STATUS_CODE_ERROR", errors)]:
            count("traces_span_metrics_calls" + total, dict(span, status_code=status), rate)
            count("traces_span_metrics_duration" + ms, dict(span, status_code=status), rate, slow)
    jvm = dict(target(case + "-jvm", job="otelcol", instance="c:8888"), job="shop/orders", instance="a1")
    heap = dict(jvm, jvm_memory_type="heap", jvm_memory_pool_name="G1 Old Gen")
    gauge("jvm_memory_used_after_last_gc" + size, heap, (G // 4, G - G // 50)), gauge("jvm_memory_limit" + size, heap, G)
    count("jvm_gc_duration" + secs, dict(jvm, jvm_gc_name="G1 Old Generation", jvm_gc_action="end of major GC"), (0.2, 1), (0.02, 0.8))

# Slow scrapes beside fast ones
for case, every in [("slow-scrape", 300), ("slow-scrape-60", 60)]:
    pod(case, "mail"), pod(case, "stock")
    labels = dict(cluster=case, namespace="shop", job="orders", pod="orders-7d9c6b5f4d-x2x9q", instance="orders:8080")
    slow = range(TIMES[0] + 10, TIMES[-1], every)
    gauge("up", labels, 1, times=slow)
    for status, rate in [(200, (50, 25)), (500, (0.1, 25))]:
        count("http_server_requests_seconds", dict(labels, status=status, uri="/orders"), rate, 0.05, times=slow)

# Two replicas of Prometheus in one store
for replica in "01":
    labels = target("replicas", namespace="shop", job="orders", pod="orders-7d9c6b5f4d-x2x9q", instance="orders:8080", prometheus_replica="prometheus-k8s-" + replica)
    for status, rate in [(200, (50, 25)), (500, (0.1, 25))]:
        count("http_server_requests_seconds", dict(labels, status=status, uri="/orders"), rate, 0.05)

# Recording rules of kube-prometheus, beside the series that they come from
box = kubelet("rules", container="orders", image="orders:1", id="/kubepods/a/b", name="b")
count("container_cpu_usage_seconds_total", box, (0.2, 1.0), whole=False)
gauge("node_namespace_pod_container:container_cpu_usage_seconds_total:sum_rate5m", dict(cluster="rules", namespace="shop", pod=box["pod"], container="orders", node="worker-1"), ramp(0.2, 1.0), 0.02)
gauge("instance:node_cpu_utilisation:rate5m", dict(cluster="rules", job="node-exporter", instance="worker-1"), ramp(0.1, 0.3), 0.02)
for case in ["rules-rate", "rules-sloth", "disk-full-victim"]:
    for status, rate in [(200, (50, 40)), (500, (0.1, 10))]:
        count("http_server_requests_seconds", dict(pod(case, "orders"), status=status, uri="/orders"), rate, 0.05)
gauge("status:http_server_requests_seconds_count:rate5m", dict(cluster="rules-rate", status=500), ramp(0.1, 10.0), 0.02)
slo = dict(cluster="rules-sloth", sloth_id="orders-availability", sloth_service="orders", sloth_slo="availability")
gauge("slo:current_burn_rate:ratio", slo, ramp(2.0, 200.0), 0.02)
for window, secs in [("5m", 300), ("30m", 1800), ("1h", 3600)]:
    gauge("slo:sli_error:ratio_rate" + window, dict(slo, sloth_window=window), ramp(0.002, 0.2, secs), 0.02)
fs = dict(node("disk-full-victim"), device="/dev/sdb", fstype="ext4", mountpoint="/data")
gauge("node_filesystem_avail_bytes", fs, lambda t: max(0, -t * 20 * 2**20)), gauge("node_filesystem_size_bytes", fs, 100 * G)

# OTLP into Prometheus: no `up`, an export each minute, and the version only in target_info
for n, (version, times, rates) in enumerate([("1.0", range(TIMES[0], ONSET, 60), [50, 0.1]), ("1.1", range(ONSET, TIMES[-1], 60), [30, 20])]):
    labels = dict(cluster="otlp", job="shop/orders", instance=f"627cc493-f310-47de-96bd-71410b7dec0{n}")
    gauge("target_info", dict(labels, service_version=version, k8s_pod_name=f"orders-7d9c6b5f4{'df'[n]}-x2x9q"), 1, times=times)
    for status, rate in zip([200, 500], rates):
        count("http_server_request_duration_seconds", dict(labels, http_response_status_code=status), rate, 0.05, times=times)

# A client that hangs up, under Istio
mesh = dict(pod("istio-dc", "search"), reporter="destination", destination_workload="search", source_workload="web")
for code, flags, rate in [(200, "-", (50, 42)), (0, "DC", (0.1, 8))]:
    count("istio_requests_total", dict(mesh, response_code=code, response_flags=flags), rate)

# One job for several Spring applications
for case, label in [("application", "application"), ("application-control", "app")]:
    for n, (name, rates) in enumerate([("orders", [(5, 0), (0, 5)]), ("catalog", [200, 0]), ("search", [120, 0])]):
        labels = dict(target(case, job="spring", instance=f"10.0.0.{n + 1}:8080"), **{label: name})
        for status, rate in zip([200, 500], rates):
            count("http_server_requests_seconds", dict(labels, status=status, uri="/api"), rate, 0.05)

# Traefik: gRPC codes, and connections that stay open
for case in ["traefik-grpc", "traefik-grpc-control"]:
    for code, rate in zip([200, 503] if "control" in case else [2, 14], [(50, 25), (0, 25)]):
        count("traefik_service_requests_total", dict(pod(case, "traefik"), service="stock@docker", method="POST", protocol="http" if "control" in case else "grpc", code=code), rate)
for case, closing in [("websocket", 0.1), ("websocket-control", 0)]:
    edge = dict(pod(case, "ingress-nginx-controller"), ingress="shop", exported_service="web", method="GET")
    count("nginx_ingress_controller_request_duration_seconds", dict(edge, status=200, path="/"), 50, (0.05, 0.9))
    count("nginx_ingress_controller_request_duration_seconds", dict(edge, status=101, path="/"), closing, 600)
edge = dict(pod("websocket-healthy", "ingress-nginx-controller"), ingress="shop", exported_service="web", method="GET")
count("nginx_ingress_controller_request_duration_seconds", dict(edge, status=200, path="/"), 50, 0.05)
count("nginx_ingress_controller_request_duration_seconds", dict(edge, status=101, path="/"), lambda t: 2 / STEP if t == 240 else 0, 1800)

# Losses that are a fall
gauge("kafka_brokers", pod("brokers", "kafka-exporter"), (3, 1))
gauge("haproxy_backend_active_servers", dict(pod("haproxy-servers", "haproxy"), proxy="web"), (10, 1))

# Unknown metrics
for status, rate in [("success", (30, 6)), ("server_unavailable", (0, 24))]:
    count("router_requests_total", dict(pod("no-word", "router"), result=status.replace("server", "node")), rate)
count("shed_request_aborts_total", dict(pod("only-failures", "shed"), status=500), (0, 10))
gauge("mail_spool_free_bytes", pod("spool", "mail"), (30 * G, 0)), gauge("mail_spool_size_bytes", pod("spool", "mail"), 64 * G)
gauge("store_lock_time", pod("leftover", "store"), lambda t: 0 if t < -1000 else 2700000)
gauge("success_rate", pod("idle", "mail"), (1.0, 0.0)), gauge("rps", pod("idle", "mail"), (2, 0))

# Flask counts its exceptions beside its requests.
for status, rate in [(200, (30, 20)), (500, (0, 10))]:
    count("flask_http_request_total", dict(pod("flask", "web"), method="GET", status=status), rate)
count("flask_http_request_exceptions_total", dict(pod("flask", "web"), method="GET", status=500), (0, 10))

# Dependencies that die, on a single host
for name, metric, port in [("redis", "redis_up", 9121), ("postgres", "pg_up", 9187), ("mysql", "mysql_up", 9104)]:
    gauge(metric, target("dead", job=name, instance=f"127.0.0.1:{port}"), (1, 0))
count("http_requests_total", dict(target("dead", job="orders", instance="127.0.0.1:8080"), status=200), 20)
gauge("probe_success", target("dead", job="blackbox", instance="http://127.0.0.1:8080/healthz"), (1, 0))

# The monitoring stack under load
own = target("monitoring", job="prometheus", instance="127.0.0.1:9090")
gauge("prometheus_engine_query_duration_seconds", dict(own, quantile=0.99), (0.001, 0.9)), count("process_cpu_seconds_total", own, (0.02, 1.0), whole=False)
gauge("alertmanager_alerts", dict(target("monitoring", job="alertmanager", instance="127.0.0.1:9093"), state="active"), (0, 30))

# One backend of HAProxy is named after a service, and one is not.
count("http_requests_total", dict(pod("backends", "stock"), status=200), 20)
for backend in ["stock", "quotes"]:
    for code, rate in [("2xx", (20, 10)), ("5xx", (0, 10))]:
        count("haproxy_backend_http_responses_total", dict(pod("backends", "haproxy"), proxy=backend, code=code), rate)

# A canary that is a Deployment of its own, and the calls of a mesh as their caller reports them
for version, times in [("v1", TIMES), ("v2", range(ONSET, TIMES[-1], STEP))]:
    labels = dict(cluster="canary", namespace="shop", job="pods", app="cart", version=version, pod=f"cart-{version}-7d9c6b5f4d-x2x9q", instance=f"cart-{version}:8080")
    gauge("up", labels, 1, times=times)
    for status, rate in [(200, 20), (500, 20 if version == "v2" else 0)]:
        count("http_requests_total", dict(labels, status=status), rate, times=times)
calls = dict(pod("mesh-calls", "checkout"), reporter="source", source_workload="checkout", destination_workload="cart", destination_service_name="cart", response_code=200)
count("istio_request_duration_milliseconds", calls, 50, (8, 120))

for lines in out.values():
    print("\n".join(lines))
print("# EOF")
