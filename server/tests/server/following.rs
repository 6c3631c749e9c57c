//! The server follows an incident for days while nobody looks.

use crate::simulation::gauge::{Gauge, SCRAPE_SECS};
use crate::simulation::{DAY, HOUR, MINUTE, Simulation};
use evidence::time::Micros;
use ledger::id::Slug;
use ledger::rules::action_status::find_current_assessment;
use ledger::rules::assessment::Judgement::{self, NoEffect, Recovered};
use ledger::rules::episodes::RuleStatus::{self, Clear, Firing, NotRead};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

/// 10 September 2026, 13:00:00 UTC.
const ONSET: Micros = Micros(1_789_045_200_000_000);

/// Checks the recorded status of the incident's only rule, and the verdict on each action.
async fn check_record(
    server: &Simulation,
    incident: &Slug,
    status: RuleStatus,
    verdicts: &[Judgement],
) {
    let state = server.read_record(incident).await;
    let lanes = state.list_lanes().rules;
    let context = format!("at {}: {lanes:?}", server.now().rfc3339());
    assert_eq!(lanes.iter().map(|lane| lane.status).collect::<Vec<_>>(), [status], "{context}");
    assert!(lanes[0].as_of.is_some(), "the rule was never read {context}");
    let assessments =
        state.actions.values().filter_map(|action| find_current_assessment(&state, action));
    assert_eq!(assessments.map(|found| found.judgement).collect::<Vec<_>>(), verdicts, "{context}");
}

#[tokio::test]
async fn an_incident_is_followed_for_eight_days_through_a_restart_and_an_unreachable_source() {
    let after = |secs| ONSET.plus_secs(secs);
    let fault = ONSET..after(8 * DAY + MINUTE);
    let source = Gauge { faults: vec![fault.clone()] }.serve().await;
    let mut server = Simulation::start(source, after(2 * MINUTE)).await;
    let incident = server.notify(Gauge::describe_alert(ONSET)).await;

    server.run_until(after(20 * MINUTE), 2 * MINUTE).await;
    server.record_action(&incident, "Restart the consumer").await;
    server.run_until(after(HOUR), 2 * MINUTE).await;
    check_record(&server, &incident, Firing, &[NoEffect]).await;
    let first_hour = server.read_record(&incident).await;

    server.run_until(after(25 * HOUR), 2 * HOUR).await;
    check_record(&server, &incident, Firing, &[NoEffect]).await;
    server.run_until(after(3 * DAY), 2 * HOUR).await;
    let third_day = server.read_record(&incident).await;
    assert_eq!(third_day.seq, first_hour.seq, "a steady fault adds no events");

    // The new server must find the incident by itself, or it could not notice the outage below.
    server.restart(10 * MINUTE).await;
    server.run_until(after(4 * DAY), 2 * HOUR).await;
    check_record(&server, &incident, Firing, &[NoEffect]).await;

    server.link.cut();
    server.run_until(after(4 * DAY + 6 * HOUR), HOUR).await;
    check_record(&server, &incident, NotRead, &[NoEffect]).await;
    server.link.restore();
    server.run_until(after(4 * DAY + 6 * HOUR + 2 * MINUTE), MINUTE).await;
    check_record(&server, &incident, Firing, &[NoEffect]).await;

    // No notification reports the end, as happens when the alert has been silenced.
    server.run_until(after(8 * DAY), 2 * HOUR).await;
    server.record_action(&incident, "Roll back the producer").await;
    server.run_until(after(8 * DAY + 20 * MINUTE), MINUTE).await;
    check_record(&server, &incident, Clear, &[NoEffect, Recovered]).await;

    let outages = server.read_record(&incident).await.list_lanes().list_outages();
    let [outage] = &outages[..] else { panic!("the fault is not one outage: {outages:?}") };
    for (found, actual) in
        [(outage.began, fault.start), (outage.find_recovery().unwrap(), fault.end)]
    {
        assert!((found.secs() - actual.secs()).abs() <= SCRAPE_SECS, "{outage:?} is not {fault:?}");
    }
}

#[tokio::test]
async fn a_rule_that_has_fired_for_three_weeks_is_still_followed() {
    let after = |secs| ONSET.plus_secs(secs);
    let fault = ONSET..after(21 * DAY);
    let source = Gauge { faults: vec![fault] }.serve().await;
    let mut server = Simulation::start(source, after(2 * MINUTE)).await;
    let incident = server.notify(Gauge::describe_alert(ONSET)).await;
    server.run_until(after(10 * MINUTE), 2 * MINUTE).await;
    server.run_until(after(20 * DAY), 12 * HOUR).await;
    check_record(&server, &incident, Firing, &[]).await;

    server.restart(10 * MINUTE).await;
    server.run_until(after(21 * DAY + 3 * HOUR), HOUR).await;
    check_record(&server, &incident, Clear, &[]).await;
}

#[tokio::test]
async fn an_old_incident_that_cannot_close_sends_one_query_in_15_minutes() {
    let after = |secs| ONSET.plus_secs(secs);
    let (fault, queries) = (ONSET..after(60 * DAY), Arc::new(AtomicUsize::new(0)));
    let source = Gauge { faults: vec![fault] }.serve_counting(queries.clone()).await;
    let mut server = Simulation::start(source, after(2 * MINUTE)).await;
    let mut alert = Gauge::describe_alert(ONSET);
    let incident = server.notify(alert.clone()).await;
    server.run_until(after(10 * MINUTE), 2 * MINUTE).await;
    alert["status"] = "resolved".into();
    alert["endsAt"] = server.now().rfc3339().into();
    server.notify(alert).await;
    server.run_until(after(30 * DAY), DAY).await;

    server.close_untouched_after = Some(Duration::from_mins(30));
    server.restart(0).await;
    server.run_until(after(30 * DAY + MINUTE), 5).await;
    queries.store(0, Ordering::Relaxed);
    server.run_until(after(30 * DAY + 36 * MINUTE), 30).await;
    assert_eq!(queries.load(Ordering::Relaxed), 2);
    check_record(&server, &incident, Firing, &[]).await;
}
