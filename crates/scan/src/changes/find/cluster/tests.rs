use super::*;
use ledger::id::EvidenceId;
use log_explorer::kubernetes::{Object, Reason};
use service_types::explore::{LogLine, Severity};

const WINDOW: Window = Window { start: Micros(1_000_000_000), end: Micros(1_600_000_000) };
const LINE: LineRef = LineRef { evidence: EvidenceId(9), index: 4 };

fn event(secs: i64, reason: Reason, object: Object, name: &str, message: &str) -> ClusterEvent {
    ClusterEvent {
        line: LINE,
        at: Micros::from_secs(secs),
        reason,
        object,
        name: name.to_owned(),
        namespace: String::new(),
        node: String::new(),
        message: message.to_owned(),
    }
}

fn scale(secs: i64, message: &str) -> ClusterEvent {
    event(secs, Reason::Scaled, Object::Deployment, "mail", &format!("Scaled {message}"))
}

fn stop(secs: i64, pod: &str, node: &str) -> ClusterEvent {
    let stop = event(secs, Reason::Killing, Object::Pod, pod, "Stopping container app");
    ClusterEvent { node: node.to_owned(), ..stop }
}

fn cordon(secs: i64) -> ClusterEvent {
    event(secs, Reason::Cordoned, Object::Node, "n1", "")
}

/// The changes in the order of time, and what was left out.
fn join(events: Vec<ClusterEvent>, mut known: Vec<Event>) -> (Vec<Event>, Vec<String>) {
    let lines = ClusterLines { events, ..ClusterLines::default() };
    let skipped = join_changes(&lines, &[], WINDOW, &mut known);
    known.sort_by_key(|change| (change.at, change.subject.clone()));
    (known, skipped)
}

fn list_titles(events: Vec<ClusterEvent>) -> Vec<String> {
    join(events, Vec::new()).0.into_iter().map(|change| change.title).collect()
}

#[test]
fn a_drain_is_a_change_of_each_service_that_lost_pods_on_the_node() {
    let events = vec![
        cordon(900),
        stop(901, "mail-0", "n1"),
        stop(901, "web-0", "n2"),
        stop(902, "cart-0", "n1"),
        stop(1_100, "mail-1", "n1"),
    ];
    let (changes, _) = join(events, Vec::new());
    let titles: Vec<_> = changes.iter().map(|change| change.title.as_str()).collect();
    assert_eq!(
        titles,
        ["Node n1 was drained, and cart lost 1 pod", "Node n1 was drained, and mail lost 2 pods"]
    );
    assert_eq!(changes[1].detail, "mail-0, mail-1; also pods of cart");
    assert_eq!(changes[1].cite().unwrap(), "E-9:4");
}

#[test]
fn a_pod_without_a_node_counts_only_right_after_the_cordon() {
    let titles = list_titles(vec![cordon(900), stop(902, "mail-0", ""), stop(1_100, "web-0", "")]);
    assert_eq!(titles, ["Node n1 was cordoned, and then mail lost 1 pod"]);
}

#[test]
fn a_pod_that_was_scaled_away_is_no_part_of_a_drain() {
    let down = scale(901, "down replica set mail-7d9c6b5f4d from 3 to 2");
    let titles = list_titles(vec![cordon(900), down, stop(901, "mail-7d9c6b5f4d-x2x9q", "n1")]);
    assert_eq!(titles, ["Node n1 was cordoned", "mail scaled down"]);
}

#[test]
fn an_eviction_that_was_called_off_is_none() {
    let evict = |pod, message| event(900, Reason::Evicted, Object::Pod, pod, message);
    let events = vec![
        evict("mail-0", "The node was low on resource: memory."),
        evict("web-0", "Cancelling deletion of Pod prod/web-0"),
    ];
    assert_eq!(list_titles(events), ["mail had 1 pod evicted"]);
}

#[test]
fn the_steps_of_a_rollout_are_one_change() {
    let events = vec![
        scale(500, "up replica set mail-b to 1"),
        scale(510, "down replica set mail-a to 1 from 2"),
        scale(511, "up replica set mail-b to 2 from 1"),
        scale(520, "down replica set mail-a to 0 from 1"),
        scale(600, "up replica set mail-b from 2 to 5"),
        scale(900, "down replica set mail-b from 5 to 0"),
        scale(930, "up replica set mail-a from 0 to 5"),
    ];
    assert_eq!(list_titles(events), ["mail rolled out", "mail scaled up", "mail rolled back"]);
}

#[test]
fn a_rollout_dates_the_deploy_that_a_scrape_saw_later() {
    let deploy = Event {
        kind: EventKind::Deploy,
        at: Micros::from_secs(930),
        uncertainty_secs: 20,
        subject: "mail".to_owned(),
        query: "mail_build_info".to_owned(),
        ..Event::default()
    };
    let (changes, _) = join(vec![scale(904, "up replica set mail-b from 0 to 2")], vec![deploy]);
    let [deploy] = changes.as_slice() else { panic!("{changes:?}") };
    assert_eq!(
        (deploy.kind, deploy.at.secs(), deploy.uncertainty_secs),
        (EventKind::Deploy, 904, 0)
    );
    assert!(deploy.is_logged());
}

#[test]
fn routine_runs_are_counted_and_an_unfinished_job_is_listed() {
    let start = |secs, job: &str| {
        event(secs, Reason::Created, Object::CronJob, "any", &format!("Created job {job}"))
    };
    let end = |secs, job| event(secs, Reason::JobEnded, Object::Job, job, "Job completed");
    let events = vec![
        start(600, "cleanup-29000010"),
        end(602, "cleanup-29000010"),
        start(900, "cleanup-29000015"),
        end(903, "cleanup-29000015"),
        start(990, "export-29000016"),
    ];
    let (changes, skipped) = join(events, Vec::new());
    let found: Vec<_> = changes.iter().map(|change| (change.kind, &*change.subject)).collect();
    assert_eq!(found, [(EventKind::JobUnfinished, "export")]);
    assert_eq!(skipped, ["Left out 2 routine runs of jobs that repeat and took their usual time."]);
}

#[test]
fn a_workload_is_new_only_after_a_long_silence_and_without_a_complaint() {
    let first = |secs, service: &str, severity| LogLine {
        id: LINE,
        at: Some(Micros::from_secs(secs)),
        severity,
        level: String::new(),
        service: service.to_owned(),
        message: String::new(),
        fields: Vec::new(),
        has_trace: false,
    };
    let first_lines = vec![
        first(0, "web", Severity::Info),
        first(300, "quiet", Severity::Info),
        first(990, "export", Severity::Info),
        first(1_010, "database", Severity::Error),
    ];
    let mut changes = Vec::new();
    join_changes(
        &ClusterLines { first_lines, ..ClusterLines::default() },
        &[],
        WINDOW,
        &mut changes,
    );
    let found: Vec<_> = changes.iter().map(|change| (change.kind, &*change.subject)).collect();
    assert_eq!(found, [(EventKind::FirstLog, "export")]);
}
