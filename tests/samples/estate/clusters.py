"""Like exporters.py, for two clusters with the same faults: `small` has 30 pods and `large` 900."""
import random
ONSET = 1798506000
TIMES = range(ONSET - 900, ONSET + 660, 30)
random.seed(1)
out, G = {}, 2**30
def emit(name, labels, value, since=TIMES.start):
    text = ",".join(f'{k}="{v}"' for k, v in labels.items())
    out.setdefault(name, []).extend(f"{name}{{{text}}} {value(at - ONSET)} {at}" for at in TIMES if at >= since)
for case, services in [("small", 10), ("large", 300)]:
    emit("up", dict(cluster=case, job="kubelet", instance="worker-1"), lambda t: 1)
    for name in ["orders", "mail"] + [f"app{n}" for n in range(services - 2)]:
        for suffix in ["bbbbb", "ccccc", "ddddd"]:
            pod = dict(cluster=case, namespace="shop", pod=f"{name}-7d9c6b5f4d-{suffix}")
            state, kubelet = dict(pod, job="kube-state-metrics", instance="state"), dict(pod, job="kubelet", instance="worker-1")
            ready = lambda t: int(name != "mail" or t < 0)
            for condition, value in [("true", ready), ("false", lambda t: 1 - ready(t)), ("unknown", lambda t: 0)]:
                emit("kube_pod_status_ready", dict(state, condition=condition), value)
            emit("kube_pod_container_status_ready", dict(state, container=name), ready)
            emit("kube_pod_container_status_restarts_total", dict(state, container=name), lambda t: 0)
            for resource, limit in [("memory", G), ("cpu", 1)]:
                emit("kube_pod_container_resource_limits", dict(state, container=name, resource=resource), lambda t: limit)
            used = lambda t: int(G * (0.98 if name == "orders" and t >= 0 else 0.45) * random.uniform(0.99, 1.01))
            cpu = lambda t: round((t + 1000) * 0.1, 2)
            for more, share in [(dict(container=name, image=name, name=suffix, id=f"/{name}/{suffix}/a"), 1), (dict(image="pause", name="p" + suffix, id=f"/{name}/{suffix}/b"), 0), (dict(id=f"/{name}/{suffix}"), 1)]:
                emit("container_memory_working_set_bytes", dict(kubelet, **more), lambda t: share * used(t))
                emit("container_cpu_usage_seconds_total", dict(kubelet, **more), lambda t: share * cpu(t))
# In `young`, orders starts a minute before the baseline ends. Half of its requests fail in the last three minutes.
emit("http_requests_total", dict(cluster="young", job="cart", instance="cart-1", code="200"), lambda secs: 20 * (secs + 900))
failed = lambda secs: 10 * max(0, secs - 420)
for code, count in [("200", lambda secs: 20 * (secs + 180) - failed(secs)), ("500", failed)]:
    emit("http_requests_total", dict(cluster="young", job="orders", instance="orders-1", code=code), count, since=ONSET - 180)
for lines in out.values():
    print("\n".join(lines))
print("# EOF")
