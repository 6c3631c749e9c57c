"""Prints OpenMetrics for `promtool tsdb create-blocks-from openmetrics`. Each case has its own `cluster`.

Scan with the filter cluster="CASE", the window 01:00 to 01:10 UTC on 2026-12-29 and the baseline 00:48 to 00:58.
Each fault starts at 01:00. A pair (a, b) is a value before and after that.
"""
import random
ONSET, STEP = 1798506000, 30
TIMES = range(ONSET - 2700, ONSET + 2700, STEP)
random.seed(1)
out = {}

def pick(value, at):
    return value[at >= ONSET] if isinstance(value, tuple) else value

def emit(name, labels, points):
    text = ",".join(f'{k}="{v}"' for k, v in labels.items())
    out.setdefault(name, []).extend(f"{name}{{{text}}} {v:.6g} {t}" if v % 1 else f"{name}{{{text}}} {int(v)} {t}" for t, v in points)

def count(name, labels, rate, mean=None):
    """A counter, or with `mean` the count and sum of a histogram. A series appears with its first event."""
    total, spent, counts, sums = 0, 0, [], []
    for at in TIMES:
        more = round(pick(rate, at - STEP) * STEP * random.uniform(0.95, 1.05))
        total, spent = total + more, spent + more * pick(mean or 0, at - STEP)
        if total or name.startswith("grpc_"):
            counts.append((at, total)), sums.append((at, round(spent, 1)))
    emit(name + ("_count" if mean else ""), labels, counts)
    if mean:
        emit(name + "_sum", labels, sums)

def gauge(name, labels, value):
    emit(name, labels, [(at, pick(value, at)) for at in TIMES])

def pod(case, name):
    labels = dict(cluster=case, namespace="shop", job=name, pod=f"{name}-7d9c6b5f4d-x2x9q", instance=f"{name}:8080")
    if not any(f'cluster="{case}"' in line and f'job="{name}"' in line for line in out.get("up", [])[::len(TIMES)]):
        gauge("up", labels, 1)
    return labels

for suffix in ["", "-control"]:  # The controls lack only `outcome`.
    for case, rates in [("spring-404", [50, (0.2, 15), 0]), ("spring-500", [(44, 35), 6, (0, 9)])]:
        for status, outcome, rate in zip([200, 404, 500], ["SUCCESS", "CLIENT_ERROR", "SERVER_ERROR"], rates):
            labels = dict(pod(case + suffix, "orders"), status=status, uri="/orders", **({} if suffix else dict(outcome=outcome)))
            count("http_server_requests_seconds", labels, rate, 0.05)

for case, code in [("grpc-unknown", "Unknown"), ("grpc-internal", "Internal")]:
    labels = dict(pod(case, "stock"), grpc_service="Stock", grpc_method="Get")
    count("grpc_server_started_total", labels, 50)
    count("grpc_server_handled_total", dict(labels, grpc_code="OK"), (49.9, 30))
    count("grpc_server_handled_total", dict(labels, grpc_code=code), (0.1, 20))

for code, rate in [(0, (50, 30)), (14, (0, 20))]:
    count("rpc_server_duration_milliseconds", dict(pod("otel-grpc", "stock"), rpc_grpc_status_code=code), rate, 20)

for case, error in [("otel-connect", "java.net.ConnectException"), ("otel-connect-control", "java.net.SocketTimeoutException")]:
    labels = dict(pod(case, "orders"), server_address="bank")
    count("http_server_request_duration_seconds", dict(pod(case, "orders"), http_response_status_code=200), 50, 0.05)
    count("http_client_request_duration_seconds", dict(labels, http_response_status_code=200), (20, 0), 0.02)
    count("http_client_request_duration_seconds", dict(labels, error_type=error), (0, 20), 0.02)

# gateway calls web, which calls pricing. Only pricing fails; web answers every request with 200.
for case, failure in [("istio", dict(response_code=500)), ("istio-grpc", dict(response_code=200, grpc_response_status=14))]:
    for source, target, status, rate in [("gateway", "web", dict(response_code=200), 100), ("web", "pricing", dict(response_code=200), (20, 12)), ("web", "pricing", failure, (0, 8))]:
        for reporter, owner in [("source", source), ("destination", target)]:
            labels = dict(pod(case, owner), reporter=reporter, source_workload=source, destination_workload=target, **status)
            count("istio_requests_total", labels, rate)
            count("istio_request_duration_milliseconds", labels, rate, 80 if target == "web" else 15)

for owner, extra, failing in [("web", dict(direction="inbound"), False), ("web", dict(direction="outbound", dst_deployment="pricing"), True), ("pricing", dict(direction="inbound"), True)]:
    for status, verdict, rate in [(200, "success", (50, 30) if failing else 50), (500, "failure", (0, 20) if failing else 0)]:
        labels = dict(pod("linkerd", owner), status_code=status, **extra)
        count("response_total", dict(labels, classification=verdict), rate)
        count("response_latency_ms", labels, rate, 20)

for digit, rate in [(2, (50, 30)), (5, (0, 20))]:
    labels = dict(pod("envoy", "edge"), envoy_cluster_name="pricing")
    count("envoy_cluster_upstream_rq_xx", dict(labels, envoy_response_code_class=digit), rate)
count("envoy_cluster_upstream_rq_time", labels, 50, (20, 100))

for service, share in [("web", 200), ("search", 100), ("checkout", 10)]:
    is_bad = service == "checkout"
    for status, rate in [(200, (share, 0) if is_bad else share), (503, (0, share) if is_bad else 0)]:
        labels = dict(pod("ingress", "ingress-nginx-controller"), ingress=service, service=service, status=status)
        count("nginx_ingress_controller_request_duration_seconds", labels, rate, 0.05)
        count("traefik_service_request_duration_seconds", dict(pod("traefik", "traefik"), service=f"shop-{service}-80@kubernetes", code=status), rate, 0.05)
        labels = dict(service_name=service, span_kind="SPAN_KIND_SERVER", status_code="STATUS_CODE_" + ("UNSET" if status == 200 else "ERROR"))
        count("traces_span_metrics_calls_total", dict(pod("collector", "otel-collector"), exported_job=service, **labels), rate)
    for case, name in [("spanmetrics", "traces_span_metrics_duration_milliseconds"), ("spanmetrics-control", "traces_spanmetrics_latency")]:
        labels = dict(cluster=case, job=service, service_name=service, span_kind="SPAN_KIND_SERVER", status_code="STATUS_CODE_UNSET")
        count("traces_span_metrics_calls_total", labels, share)
        count(name, labels, share, (100, 600) if is_bad else 100)

count("django_http_responses_total_by_status_total", dict(pod("django", "site"), status=200), (50, 30))
count("django_http_responses_total_by_status_total", dict(pod("django", "site"), status=500), (0, 20))
count("django_http_requests_latency_seconds_by_view_method", dict(pod("django", "site"), view="home"), 50, (0.05, 0.3))
count("http_server_request_duration_seconds", dict(pod("aspnet", "api"), http_response_status_code=200), (50, 30), 0.05)
count("http_server_request_duration_seconds", dict(pod("aspnet", "api"), http_response_status_code=500, error_type="System.InvalidOperationException"), (0, 20), 0.05)
pod("kafka", "mailer")
gauge("kafka_consumergroup_lag", dict(pod("kafka", "kafka-exporter"), consumergroup="mailer", topic="mail", partition=0), (3, 4000))

count("http_server_request_duration_seconds", dict(pod("own-label", "orders"), service="orders-metrics", http_response_status_code=200), 50, (0.05, 0.9))

# Only the failed requests have these values of `exception` and `error`.
for name, case in [("http_server_requests_seconds", "spring-exception"), ("orders_requests_seconds", "unknown-exception")]:
    for status, outcome, error, rate in [(200, "SUCCESS", "none", (50, 40)), (500, "SERVER_ERROR", "IllegalStateException", (0, 10))]:
        count(name, dict(pod(case, "orders"), status=status, outcome=outcome, exception=error, error=error, uri="/orders"), rate, 0.05)
        count(name, dict(pod(case, "orders"), status=200, outcome="SUCCESS", exception="none", error="none", uri=f"/other{status}"), 25, 0.05)

for uri, status, rate in [("/actuator/health", 200, 50), ("/a", 200, (25, 20)), ("/b", 200, (25, 20)), ("/a", 500, (0, 5)), ("/b", 500, (0, 5))]:
    count("http_server_requests_seconds", dict(pod("health-checks", "orders"), status=status, uri=uri), rate, 0.05)

for code, rate in [("OK", (50, 30)), ("ResourceExhausted", (0, 20))]:
    count("grpc_server_handled_total", dict(pod("grpc-exhausted", "stock"), grpc_code=code), rate)

# A gauge that rises twice and stays there.
emit("hikaricp_connections_pending", dict(pod("pool", "orders"), pool="main"), [(at, 0 if at < ONSET else 20 if at < ONSET + STEP else 50) for at in TIMES])
count("container_memory_failures_total", dict(pod("page-faults", "orders"), failure_type="pgfault", scope="container"), (100, 1000))
count("http_requests_rate_limited_total", pod("rate-limited", "orders"), (1, 40))
count("go_sql_wait_duration_seconds_total", dict(pod("sql-wait", "orders"), db_name="main"), (0.1, 8))
count("alerts_sent_total", pod("alerts-sent", "pager"), (1, 40))
gauge("request_latency_p99", pod("percentile", "orders"), (20, 4000))
gauge("request_latency_seconds", dict(pod("percentile", "orders"), quantile="0.99"), (0.02, 4))

def host(case, service, name, port=8080):
    labels = dict(cluster=case, job=service, instance=f"{name}:{port}")
    gauge("up", labels, 1)
    return labels

def total(name, labels, rate, is_scraped=lambda at: True):
    """A counter whose rate is a function of the seconds since the onset. It restarts after a gap."""
    value, points = 0, []
    for at in TIMES:
        value = value + round(rate(at - STEP - ONSET) * STEP) if is_scraped(at - ONSET) else 0
        points += [(at, value)] if is_scraped(at - ONSET) else []
    emit(name, labels, points)

# One of two hosts runs out of heap. Its caller knows it by name, or by address and port.
for case, names in [("hosts", ["quote-01.dc.example", "quote-02.dc.example"]), ("addresses", ["10.0.0.1", "10.0.0.2"])]:
    web = host(case, "web", "web-01.dc.example")
    for name, is_bad in zip(names, [False, True]):
        own = host(case, "quote", name)
        count("http_client_request_duration_seconds", dict(web, server_address=name, server_port=8080, http_response_status_code=200), 10, (0.02, 8) if is_bad else 0.02)
        count("jvm_gc_pause_seconds", dict(own, gc="G1"), 1, (0.01, 0.6) if is_bad else 0.01)
        gauge("jvm_memory_usage_after_gc", own, (0.3, 0.98) if is_bad else 0.3)
        count("node_cpu_seconds_total", dict(host(case, "node", name, 9100), cpu=0, mode="user"), (1, 9) if is_bad else 1)

# The pool is full although it only doubled. The threads rose more, but are far from their limit.
for name, value in [("hikaricp_connections_active", (5, 10)), ("hikaricp_connections_max", 10), ("tomcat_threads_busy_threads", (4, 20)), ("tomcat_threads_config_max_threads", 200)]:
    gauge(name, pod("limits", "orders"), value)
labels = dict(pod("memory-limit", "orders"), container="app")
gauge("container_memory_working_set_bytes", dict(labels, job="kubelet", id="/a"), (600e6, 980e6))
for resource, value in [("memory", 1e9), ("cpu", 2)]:
    gauge("kube_pod_container_resource_limits", dict(labels, job="state", instance="state:8080", resource=resource), value)
gauge("envoy_cluster_circuit_breakers_default_rq_open", dict(pod("breaker", "edge"), envoy_cluster_name="pricing"), (0, 1))

# A consumer whose group has another name. It is stuck, or nothing is published, or it stops calling.
for case, published, handled, called in [("stuck", 4, (4, 0), (3, 0)), ("no-input", (4, 0), (4, 0), (3, 0)), ("silent", 4, 4, (3, 0))]:
    own, group = pod(case, "mailer"), dict(pod(case, "kafka-exporter"), consumergroup="senders", topic="mail.out")
    count("http_server_requests_seconds", dict(own, status=200, uri="/preview"), 0.5, 0.05)
    count("spring_kafka_listener_seconds", dict(own, error="none", messaging_source_name="mail.out", messaging_kafka_consumer_group="senders"), handled, 0.05)
    count("http_client_requests_seconds", dict(own, status=200, client_name="relay.example"), called, 0.05)
    count("kafka_producer_topic_record_send_total", dict(pod(case, "web"), topic="mail_out"), published)
    count("kafka_consumergroup_current_offset", dict(group, partition=0), handled)
    for partition in [0, 1]:
        emit("kafka_consumergroup_lag", dict(group, partition=partition), [(at, 2 * max(0, at - ONSET) if case == "stuck" else 0) for at in TIMES])

# Only the first two of these have stopped. The second has no series after the deploy at the onset.
for case, rate, is_scraped in [
    ("stops", lambda t: 5 * (t < 0), lambda t: True),
    ("never-counts", lambda t: 5, lambda t: t <= 0),
    ("periodic", lambda t: 20 * (t % 300 < 60), lambda t: True),
    ("pauses", lambda t: 5 * (not 120 <= t < 210), lambda t: True),
    ("restarts", lambda t: 5, lambda t: not 60 < t < 480),
    ("data-ends", lambda t: 5, lambda t: t <= 120),
]:
    labels = dict(cluster=case, job="mailer", instance="mailer:8080")
    total("letters_sent_total", labels, rate, is_scraped)
    total("http_requests_total", labels, lambda t: 5, (lambda t: True) if case == "never-counts" else is_scraped)

for route, rate in [("/healthz", 50), ("/a", (25, 15)), ("/b", 25)]:
    count("edge_requests_total", dict(pod("unknown-health", "edge"), route=route, code=200, upstream="web"), rate)
count("edge_requests_total", dict(pod("unknown-health", "edge"), route="/a", code=503, upstream="web"), (0, 10))
pod("unknown-health", "web")

count("http_server_request_duration_seconds", dict(pod("database", "orders"), http_response_status_code=200), 50, 0.05)
count("db_client_operation_duration_seconds", dict(pod("database", "web"), server_address="orders"), 50, (0.01, 0.5))
for status, rate in [(200, (10, 0)), (503, (0, 10))]:
    count("traefik_service_requests_total", dict(pod("traefik-namespace", "traefik"), service="my-team-cart-80@kubernetes", code=status), rate)
gauge("up", dict(cluster="traefik-namespace", namespace="my-team", job="cart", instance="cart:80"), 1)

def during(start, end):
    return [at for at in TIMES if start <= at - ONSET < end]

def ramp(name, labels, rate, start, end=2700, first=0):
    """A counter that exists only between these seconds since the onset."""
    emit(name, labels, [(at, first + round(rate * (at - ONSET - start))) for at in during(start, end)])

def fail(labels, name="http_server_request_duration_seconds"):
    for status, rate in [(200, (50, 30)), (500, (0, 20))]:
        count(name, dict(labels, http_response_status_code=status), rate, 0.05)

def container(case, name):
    return dict(cluster=case, namespace="shop", job="kubelet", pod=name, container="app")

# A collector's scrape keeps the job and the instance of each service. A PodMonitor's job has a slash too.
uuid = "627cc493-f310-47de-96bd-71410b7dec0"
collector = dict(cluster="honor-labels", pod="otel-collector-0")
fail(dict(collector, job="shop/cart", instance=uuid + "1"))
count("http_server_request_duration_seconds", dict(collector, job="shop/web", instance=uuid + "2", http_response_status_code=200), 200, 0.05)
fail(dict(cluster="pod-monitor", job="monitoring/apps", pod="cart-0", instance="10.0.0.1:8080"))
fail(dict(pod("relayed", "otel-collector"), exported_job="cart", http_route="/a"))
count("http_server_request_duration_seconds", dict(pod("relayed", "otel-collector"), exported_job="cart", http_route="/b", http_response_status_code=200), 50, 0.05)
pod("relayed", "cart")
count("process_cpu_seconds_total", pod("relayed", "cart"), 1)
fail(dict(cluster="release-prefix", service_name="cart", pod="shop-cart-0", instance="10.0.0.1:8080"))
count("container_cpu_usage_seconds_total", container("release-prefix", "shop-cart-0"), (1, 9))
emit("kube_pod_container_status_restarts_total", container("release-prefix", "shop-cart-0"), [(at, int(at > ONSET + 60)) for at in TIMES])

for case, failed in [("cron-job", 0), ("failed-job", (0, 1))]:
    gauge("kube_job_status_failed", dict(pod(case, "state"), job_name="backup-29012340"), failed)
ramp("container_cpu_usage_seconds_total", container("cron-job", "backup-29012350-x2x9q"), 0.5, 60, 400)
count("container_cpu_usage_seconds_total", container("image-pull", "cart-0"), 1)
emit("kube_pod_container_status_waiting_reason", dict(container("image-pull", "cart-1"), reason="ImagePullBackOff"), [(at, 1) for at in during(60, 2700)])
gauge("jvm_threads_deadlocked", pod("deadlock", "orders"), (0, 2))
count("redis_evicted_keys_total", pod("evictions", "cache"), (0.1, 200))

for case, label in [("new-address", "http_host"), ("new-label", "tenant")]:
    labels = dict(pod(case, "cart"), http_status_code=200)
    ramp("http_server_duration_milliseconds_count", dict(labels, **{label: "10.0.0.1"}), 5, -2700, 90)
    ramp("http_server_duration_milliseconds_count", dict(labels, **{label: "10.0.0.2"}), 5, 60)

for number in range(4):
    labels = dict(cluster="two-of-four", job="cart", instance=f"cart-{number}:80")
    count("http_server_request_duration_seconds", dict(labels, http_response_status_code=200), 50, (0.05, 2) if number < 2 else 0.05)

# Each minute has one sample and one request, while `up` has four. One request in the window is slow.
for case, slow in [("one-slow-request", 0.2), ("one-hung-request", 20)]:
    labels = dict(cluster=case, job="cart", instance="cart:80")
    emit("up", labels, [(at, 1) for at in range(TIMES[0], TIMES[-1], 15)])
    emit("http_server_request_duration_seconds_count", labels, [(at, n) for n, at in enumerate(TIMES[::2])])
    emit("http_server_request_duration_seconds_sum", labels, [(at, 0.02 * n + (slow - 0.02) * (at > ONSET + 200)) for n, at in enumerate(TIMES[::2])])
emit("up", dict(cluster="large-spring", pod="orders-0"), [(at, 1) for at in range(TIMES[0], TIMES[-1], 15)])

for case, name, label, extra, versions in [
    ("sidecar", "kube_pod_container_info", "image", dict(container="istio-proxy"), ["istio/proxyv2:1.21.0", "istio/proxyv2:1.22.1"]),
    ("runtime", "go_info", "version", {}, ["go1.21.0", "go1.22.5"]),
    ("runtime", "kube_pod_container_info", "image", dict(container="cart"), ["cart:1.0", "cart:1.1"]),
]:
    for version, times in zip(versions, [during(-2700, 0), during(0, 2700)]):
        emit(name, dict(pod(case, "cart"), **extra, **{label: version}), [(at, 1) for at in times])

# One pod terminates, and another is never ready.
for case, name, times, is_ready in [
    ("scale-down", "cart-0", TIMES, lambda t: True),
    ("scale-down", "cart-1", during(-2700, 180), lambda t: t < 120),
    ("never-ready", "cart-0", TIMES, lambda t: t < 120),
    ("never-ready", "cart-1", during(60, 2700), lambda t: False),
]:
    emit("kube_pod_status_ready", dict(container(case, name), condition="true"), [(at, int(is_ready(at - ONSET))) for at in times])

count("rpc_server_duration_milliseconds", dict(pod("interface", "cart"), rpc_service="shop.CartService", rpc_grpc_status_code=0), 50, 20)
count("rpc_client_duration_milliseconds", dict(pod("interface", "web"), rpc_service="shop.CartService", rpc_grpc_status_code=0), 50, (20, 900))
for operation in ["send", "settle"]:
    count("messaging_client_operation_duration_seconds", dict(pod("settle", "web"), messaging_system="kafka", messaging_destination_name="mail", messaging_operation_type=operation), 10, 0.05)
for status, rate in [(dict(http_status_code=200), (20, 12)), ({}, (0, 8))]:
    count("http_client_duration_milliseconds", dict(pod("no-response", "orders"), net_peer_name="bank", **status), rate, 20)
for status, rate in [(200, (50, 30)), (500, (0, 20))]:
    count("token_requests_total", dict(pod("client-id", "auth"), client_id="web", status=status), rate)
pod("client-id", "web")
count("http_server_request_duration_seconds", dict(pod("client-errors", "cart"), http_response_status_code=200), 50, 0.05)
count("redis_errors_total", pod("client-errors", "cart"), (1, 40))

for service, used, limit in [("cart", (5, 10), 10), ("web", 5, 100)]:
    labels = dict(pod("two-pools", "otel-collector"), exported_job=service, pool_name="HikariPool-1")
    gauge("db_client_connections_usage", dict(labels, state="used"), used)
    gauge("db_client_connections_max", labels, limit)
gauge("db_client_connection_max", dict(pod("two-pools", "other"), pool_name="main"), 10)

labels = dict(cluster="new-collector", exported_job="cart")
ramp("payment_errors_total", dict(labels, pod="otel-collector-0"), 0.5, -2700, 120, 90000)
ramp("payment_errors_total", dict(labels, pod="otel-collector-1"), 0.6, 120, first=92000)

# Two instances, each known by an ID and by a pod. One of the pods replaces a third.
for number in "12":
    fail(dict(cluster="two-names", job="shop/cart", instance=uuid + number))
for case in ["two-names", "replaced"]:
    for name, start, end in [("cart-0", -2700, 2700), ("cart-1", -2700, 120), ("cart-2", 90, 2700)]:
        ramp("container_cpu_usage_seconds_total", container(case, name), 1, start, end)

for state, value in [("idle in transaction", (0, 16)), ("idle in transaction (aborted)", 0)]:
    gauge("pg_stat_activity_count", dict(pod("idle", "postgres"), datname="shop", state=state), value)

for lines in out.values():
    print("\n".join(lines))
print("# EOF")
