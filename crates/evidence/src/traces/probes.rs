//! Recognizes health checks and scrapes, which say nothing about the requests of users.

use super::Span;
use crate::telemetry::URL_KEYS;

/// Only whole paths count, because `/health/records` or `/api/metrics` may be a service's real work.
const PATHS: [&str; 20] = [
    "/health",
    "/healthz",
    "/_healthz",
    "/healthcheck",
    "/health-check",
    "/health/live",
    "/health/ready",
    "/health/liveness",
    "/health/readiness",
    "/healthz/ready",
    "/livez",
    "/liveness",
    "/ready",
    "/readyz",
    "/readiness",
    "/ping",
    "/metrics",
    "/stats/prometheus",
    "/-/healthy",
    "/-/ready",
];
/// Everything below these is a probe: Spring Boot, Quarkus, Istio's rewritten probes, and gRPC.
const PREFIXES: [&str; 5] =
    ["/actuator", "/q/health", "/q/metrics", "/app-health", "/grpc.health.v1.Health"];
const PATH_KEYS: [&str; 4] = ["http.route", "url.path", "http.target", "uri"];
const AGENT_KEYS: [&str; 3] = ["user_agent.original", "http.user_agent", "user_agent"];
/// How the user agents of probes begin.
const AGENTS: [&str; 6] = [
    "kube-probe/",
    "Prometheus/",
    "ELB-HealthChecker/",
    "GoogleHC/",
    "Consul Health Check",
    "Envoy/HC",
];

/// Whether the name of an operation, such as `GET /healthz`, shows that it is a probe.
pub fn is_probe_name(name: &str) -> bool {
    let path = name.rsplit(' ').next().unwrap_or(name);
    // Most tracers write a gRPC method without its leading slash.
    is_probe_path(path) || path.starts_with("grpc.health.v1.Health")
}

fn is_probe_path(target: &str) -> bool {
    if !target.starts_with('/') {
        return false;
    }
    let path = target.split('?').next().unwrap_or(target).trim_end_matches('/');
    let is_below = |prefix: &&str| {
        path.strip_prefix(prefix).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    PATHS.contains(&path) || PREFIXES.iter().any(is_below)
}

/// A URL without its scheme and host. Some tracers record it that way already.
fn find_path(url: &str) -> &str {
    let after_scheme = |(colon, _): (usize, &str)| url.get(colon..)?.strip_prefix("://");
    let Some(rest) = url.match_indices(':').find_map(after_scheme) else { return url };
    rest.find('/').and_then(|start| rest.get(start..)).unwrap_or_default()
}

impl Span<'_> {
    /// Whether it sends or answers a health check or a scrape.
    pub fn is_probe(&self) -> bool {
        let is_sign = |(key, value): (&str, &str)| {
            if PATH_KEYS.contains(&key) || URL_KEYS.contains(&key) {
                return is_probe_path(find_path(value));
            }
            AGENT_KEYS.contains(&key) && AGENTS.iter().any(|agent| value.starts_with(agent))
        };
        is_probe_name(self.name) || self.attributes().list_own().any(is_sign)
    }
}
