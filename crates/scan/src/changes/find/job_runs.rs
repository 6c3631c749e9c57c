//! Writes queries across the runs of a Kubernetes job, each of which has a name of its own.

use crate::changes::fetch::labels::Labels;
use crate::changes::fetch::promql::{join_matchers, match_labels, select};
use evidence::query::pattern::escape_pattern;
use evidence::query::promql::quote;
use evidence::telemetry::{POD_SUFFIX, is_instance_label, workload_of_pod};

pub(super) const JOB_ACTIVE: &str = "kube_job_status_active";

/// The query for the `runs` of jobs that have no `earlier` run. Kubernetes keeps the last runs of a
/// scheduled job, and ends their names with a number.
pub(super) fn write_first_runs(runs: &str, earlier: &str) -> String {
    let [runs, earlier] = [runs, earlier].map(|jobs| {
        format!(r#"label_replace({jobs}, "scanned_job", "$1", "job_name", "(.+?)(?:-[0-9]+)?")"#)
    });
    format!("max without (scanned_job) ({runs} unless on(namespace, scanned_job) {earlier})")
}

/// The query for one series that is 1 while any run of the same job as `run` is active. A query of
/// one run would suggest that the job was idle in all other episodes.
pub(super) fn write_activity(run: &str, labels: &Labels) -> String {
    // Like a pod's name, that of a run ends with a number or with generated letters.
    let job = workload_of_pod(run);
    let pattern = escape_pattern(job) + POD_SUFFIX;
    // Another instance of the exporter may have reported the earlier runs.
    let mut scope = labels.clone();
    scope.retain(|name, _| name != "job_name" && !is_instance_label(name));
    let matchers = join_matchers(&format!("job_name=~{}", quote(&pattern)), &match_labels(&scope));
    let (runs, name) = (select(JOB_ACTIVE, &matchers), quote(&job.replace('$', "$$")));
    format!(r#"label_replace(clamp_max(max({runs}), 1), "job_name", {name}, "", "")"#)
}
