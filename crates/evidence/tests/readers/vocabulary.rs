//! A name of a service or a pod means the same to every feature.

use evidence::query::promql;
use evidence::telemetry::{FieldRole, LabelRole, is_instance_label};

#[test]
fn every_role_that_includes_the_service_knows_all_its_labels() {
    // Of OpenTelemetry, Kubernetes's recommended labels, and Prometheus.
    for label in ["service_name", "app_kubernetes_io_name", "job"] {
        for role in [
            LabelRole::Service,
            LabelRole::Workload,
            LabelRole::Deployable,
            LabelRole::AlertComponent,
        ] {
            assert!(role.includes(label), "{role:?} lacks {label}");
        }
    }
}

#[test]
fn a_pod_is_an_instance_under_each_of_its_labels() {
    for label in ["pod", "k8s_pod_name", "kubernetes_pod_name", "pod_name"] {
        let query = format!("up{{{label}=\"cart-0\"}}");
        assert_eq!(promql::component(&query).as_deref(), Some("cart-0"), "{label}");
        assert!(LabelRole::Instance.includes(label) && is_instance_label(label), "{label}");
    }
}

#[test]
fn patterns_and_lines_take_the_service_from_the_same_fields() {
    for field in ["service.name", "serviceName", "application", "kubernetes.labels.app"] {
        assert!(FieldRole::Service.rank(field).is_some(), "{field}");
        let role = FieldRole::of_pattern_key(field).map(|(role, _)| role);
        assert_eq!(role, Some(FieldRole::Service), "{field}");
    }
    assert_eq!(FieldRole::Service.rank("job"), None, "in a log, a job is a background task");
}
